import { CsiPluginCalls, loadCsiOperations, SEARCH_CONTEXTS, StateReads } from '@steppe/region/internal';
import { Clock, provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { EventSource, SearchContext } from '../shared/tokens.js';
import { CSI_API } from './contract.js';
import { CSI_EVENTS } from './events.js';
import { CsiHandlers } from './handlers.js';

export const csiModule = new ContainerModule(({ bind }) => {
  provide(
    bind(CSI_API.handlers),
    { reads: StateReads, state: StateStore, clock: Clock, calls: CsiPluginCalls },
    ({ reads, ...deps }) => new CsiHandlers({ reads, state: deps.state, load: () => loadCsiOperations(deps) }),
  );
  bind(EventSource).toConstantValue(CSI_EVENTS);
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.csiVolumes);
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.csiPlugins);
});
