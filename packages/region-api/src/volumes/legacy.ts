import { ContainerModule } from 'inversify';

export const volumesLegacy = new ContainerModule(() => undefined);
