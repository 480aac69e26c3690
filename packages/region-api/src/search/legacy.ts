import { ContainerModule } from 'inversify';

export const searchLegacy = new ContainerModule(() => undefined);
