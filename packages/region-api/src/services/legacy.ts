import { ContainerModule } from 'inversify';

export const servicesLegacy = new ContainerModule(() => undefined);
