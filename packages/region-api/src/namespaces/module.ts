import { AgentIdentity } from '@steppe/agent-core/di';
import { Namespaces, SEARCH_CONTEXTS, StateReads } from '@steppe/region/internal';
import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { SearchContext } from '../shared/tokens.js';
import { NAMESPACES_API } from './contract.js';
import { NamespaceHandlers } from './handlers.js';

export const namespacesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Namespaces),
    { identity: AgentIdentity, state: StateStore },
    ({ identity: { region }, state }) => new Namespaces({ region }, state),
  );
  provide(
    bind(NAMESPACES_API.handlers),
    { reads: StateReads, namespaces: Namespaces },
    (deps) => new NamespaceHandlers(deps),
  );
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.namespaces);
});
