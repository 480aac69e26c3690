import { StateReads } from '@steppe/region';
import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { UNIMPLEMENTED_API } from './contract.js';
import { UnimplementedHandlers } from './handlers.js';

export const unimplementedModule = new ContainerModule(({ bind }) => {
  provide(bind(UNIMPLEMENTED_API.handlers), { reads: StateReads }, ({ reads }) => new UnimplementedHandlers(reads));
});
