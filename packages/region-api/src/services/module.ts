import { ContainerModule } from 'inversify';

export const servicesModule = new ContainerModule(() => {});
