import { ContainerModule } from 'inversify';

export const nodesLegacy = new ContainerModule(() => undefined);
