import { ContainerModule } from 'inversify';
import { APPS_API } from './contract.js';

const absent = (): Promise<never> => Promise.reject(new Error('apps are not recorded yet'));

export const appsModule = new ContainerModule(({ bind }) => {
  bind(APPS_API.handlers).toConstantValue({
    list: absent,
    read: absent,
    update: absent,
    delete: absent,
    release: absent,
    stop: absent,
    start: absent,
  });
});
