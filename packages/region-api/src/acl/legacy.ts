import { ContainerModule } from 'inversify';

export const aclLegacy = new ContainerModule(() => undefined);
