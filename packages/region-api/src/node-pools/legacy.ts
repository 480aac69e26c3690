import { ContainerModule } from 'inversify';

export const nodePoolsLegacy = new ContainerModule(() => undefined);
