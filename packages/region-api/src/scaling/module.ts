import { SEARCH_CONTEXTS, StateReads } from '@steppe/region/internal';
import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { SearchContext } from '../shared/tokens.js';
import { SCALING_API } from './contract.js';
import { ScalingHandlers } from './handlers.js';

export const scalingModule = new ContainerModule(({ bind }) => {
  provide(bind(SCALING_API.handlers), { reads: StateReads }, (deps) => new ScalingHandlers(deps));
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.scalingPolicies);
});
