import { RegionUsage, StateReads } from '@steppe/region/internal';
import { Clock, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { USAGE_API } from './contract.js';
import { usageHandlers } from './handlers.js';

export const usageModule = new ContainerModule(({ bind }) => {
  provide(bind(USAGE_API.handlers), { reads: StateReads, usage: RegionUsage, clock: Clock }, usageHandlers);
});
