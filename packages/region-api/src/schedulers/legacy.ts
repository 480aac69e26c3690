import { ContainerModule } from 'inversify';

export const schedulersLegacy = new ContainerModule(() => undefined);
