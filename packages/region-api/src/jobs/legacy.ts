import { ContainerModule } from 'inversify';

export const jobsLegacy = new ContainerModule(() => undefined);
