import { StateReads } from '@steppe/region';
import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { SCALING_API } from './contract.js';
import { ScalingHandlers } from './handlers.js';

export const scalingModule = new ContainerModule(({ bind }) => {
  provide(bind(SCALING_API.handlers), { reads: StateReads }, (deps) => new ScalingHandlers(deps));
});
