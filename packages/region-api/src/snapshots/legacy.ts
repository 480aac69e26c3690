import { ContainerModule } from 'inversify';

export const snapshotsLegacy = new ContainerModule(() => undefined);
