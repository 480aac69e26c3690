import { NodeAvailability, NodeDrainer, StateReads } from '@steppe/region';
import { NodeOperations, SEARCH_CONTEXTS } from '@steppe/region/internal';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ClusterView, SearchContext } from '../shared/tokens.js';
import { NODES_API } from './contract.js';
import { NodeHandlers } from './handlers.js';

export const nodesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(NodeOperations),
    { state: StateStore, clock: Clock, random: Random },
    (deps) => new NodeOperations(deps),
  );
  provide(
    bind(NodeAvailability),
    { state: StateStore, clock: Clock, random: Random },
    (deps) => new NodeAvailability(deps),
  );
  provide(
    bind(NodeDrainer),
    {
      state: StateStore,
      leadership: Leadership,
      availability: NodeAvailability,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad'),
    },
    (deps) => new NodeDrainer(deps),
  );
  bind(Startable).toService(NodeDrainer);
  provide(
    bind(NODES_API.handlers),
    { view: ClusterView, reads: StateReads, availability: NodeAvailability, operations: NodeOperations },
    (deps) => new NodeHandlers(deps),
  );
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.nodes);
});
