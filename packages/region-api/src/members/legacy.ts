import { ContainerModule } from 'inversify';

export const membersLegacy = new ContainerModule(() => undefined);
