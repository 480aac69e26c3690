import { ContainerModule } from 'inversify';

export const searchModule = new ContainerModule(() => {});
