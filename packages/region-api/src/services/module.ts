import { StateReads } from '@steppe/region';
import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { SERVICES_API } from './contract.js';
import { ServiceHandlers } from './handlers.js';

export const servicesModule = new ContainerModule(({ bind }) => {
  provide(bind(SERVICES_API.handlers), { reads: StateReads, state: StateStore }, (deps) => new ServiceHandlers(deps));
});
