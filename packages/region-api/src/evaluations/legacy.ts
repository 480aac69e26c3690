import { ContainerModule } from 'inversify';

export const evaluationsLegacy = new ContainerModule(() => undefined);
