import { ContainerModule } from 'inversify';

export const membersModule = new ContainerModule(() => {});
