import { ContainerModule } from 'inversify';

/** These routes need no services, so their handlers are in the contract. */
export const unimplementedModule = new ContainerModule(() => undefined);
