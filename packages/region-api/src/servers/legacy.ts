import { ContainerModule } from 'inversify';

export const serversLegacy = new ContainerModule(() => undefined);
