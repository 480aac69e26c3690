import { ContainerModule } from 'inversify';

export const unimplementedLegacy = new ContainerModule(() => undefined);
