import { ContainerModule } from 'inversify';

export const unimplementedModule = new ContainerModule(() => {});
