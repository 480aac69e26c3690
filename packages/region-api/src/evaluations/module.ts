import { EvaluationDeletes, SEARCH_CONTEXTS, StateReads } from '@steppe/region/internal';
import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { SearchContext } from '../shared/tokens.js';
import { EVALUATIONS_API } from './contract.js';
import { EvaluationHandlers } from './handlers.js';

export const evaluationsModule = new ContainerModule(({ bind }) => {
  provide(bind(EvaluationDeletes), { state: StateStore }, ({ state }) => new EvaluationDeletes(state));
  provide(
    bind(EVALUATIONS_API.handlers),
    { reads: StateReads, deletes: EvaluationDeletes },
    (deps) => new EvaluationHandlers(deps),
  );
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.evaluations);
});
