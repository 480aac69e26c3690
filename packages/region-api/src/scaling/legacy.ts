import { ContainerModule } from 'inversify';

export const scalingLegacy = new ContainerModule(() => undefined);
