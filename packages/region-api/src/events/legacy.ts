import { ContainerModule } from 'inversify';

export const eventsLegacy = new ContainerModule(() => undefined);
