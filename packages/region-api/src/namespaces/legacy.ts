import { ContainerModule } from 'inversify';

export const namespacesLegacy = new ContainerModule(() => undefined);
