import { ContainerModule } from 'inversify';

export const variablesLegacy = new ContainerModule(() => undefined);
