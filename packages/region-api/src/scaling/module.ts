import { ContainerModule } from 'inversify';

export const scalingModule = new ContainerModule(() => {});
