import { AllocationStops, SEARCH_CONTEXTS, StateReads } from '@steppe/region/internal';
import { Clock, provide, Random } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { SearchContext } from '../shared/tokens.js';
import { ALLOCATIONS_API } from './contract.js';
import { AllocationHandlers } from './handlers.js';

export const allocationsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(AllocationStops),
    { state: StateStore, clock: Clock, random: Random },
    (deps) => new AllocationStops(deps),
  );
  provide(
    bind(ALLOCATIONS_API.handlers),
    { reads: StateReads, state: StateStore, stops: AllocationStops },
    (deps) => new AllocationHandlers(deps),
  );
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.allocations);
});
