import { ContainerModule } from 'inversify';

export const allocationsLegacy = new ContainerModule(() => undefined);
