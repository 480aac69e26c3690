import { EVENT_SOURCES, SEARCH_CONTEXTS, StateReads, VariableLocks, Variables } from '@steppe/region/internal';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { EventSource, SearchContext } from '../shared/tokens.js';
import { VARIABLES_API } from './contract.js';
import { VariableHandlers } from './handlers.js';

export const variablesModule = new ContainerModule(({ bind }) => {
  provide(bind(Variables), { state: StateStore, clock: Clock }, (deps) => new Variables(deps));
  provide(
    bind(VariableLocks),
    { state: StateStore, leadership: Leadership, clock: Clock, random: Random, logger: namedLogger('nomad') },
    (deps) => new VariableLocks(deps),
  );
  bind(Startable).toService(VariableLocks);
  provide(
    bind(VARIABLES_API.handlers),
    { reads: StateReads, variables: Variables, locks: VariableLocks },
    (deps) => new VariableHandlers(deps),
  );
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.variables);
  bind(EventSource).toConstantValue(EVENT_SOURCES.variables);
});
