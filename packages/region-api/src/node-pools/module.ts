import { AgentIdentity } from '@steppe/agent-core/di';
import { EVENT_SOURCES, NodePools, SEARCH_CONTEXTS, StateReads } from '@steppe/region/internal';
import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { EventSource, SearchContext } from '../shared/tokens.js';
import { NODE_POOLS_API } from './contract.js';
import { NodePoolHandlers } from './handlers.js';

export const nodePoolsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(NodePools),
    { identity: AgentIdentity, state: StateStore },
    ({ identity: { region }, state }) => new NodePools({ region }, state),
  );
  provide(bind(NODE_POOLS_API.handlers), { reads: StateReads, pools: NodePools }, (deps) => new NodePoolHandlers(deps));
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.nodePools);
  bind(EventSource).toConstantValue(EVENT_SOURCES.nodePools);
});
