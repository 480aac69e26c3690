import { ContainerModule } from 'inversify';

export const rootKeysLegacy = new ContainerModule(() => undefined);
