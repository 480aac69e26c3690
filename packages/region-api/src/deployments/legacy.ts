import { ContainerModule } from 'inversify';

export const deploymentsLegacy = new ContainerModule(() => undefined);
