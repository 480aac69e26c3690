import { StateReads } from '@steppe/region/internal';
import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { MACHINES_API } from './contract.js';
import { machineHandlers } from './handlers.js';

export const machinesModule = new ContainerModule(({ bind }) => {
  provide(bind(MACHINES_API.handlers), { reads: StateReads, state: StateStore }, machineHandlers);
});
