import { EVENT_SOURCES, SEARCH_CONTEXTS, StateReads } from '@steppe/region/internal';
import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { EventSource, SearchContext } from '../shared/tokens.js';
import { SERVICES_API } from './contract.js';
import { ServiceHandlers } from './handlers.js';

export const servicesModule = new ContainerModule(({ bind }) => {
  provide(bind(SERVICES_API.handlers), { reads: StateReads, state: StateStore }, (deps) => new ServiceHandlers(deps));
  bind(EventSource).toConstantValue(EVENT_SOURCES.services);
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.services);
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.serviceAddresses);
});
