import { HttpRouteContribution } from '@steppe/agent-core/di';
import { NodeAvailability, NodeWork, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { ClusterView } from '../shared/tokens.js';
import { NodeWorkRoutes } from './node-work-routes.js';
import { NodesRoutes } from './nodes-routes.js';

export const nodesLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(NodesRoutes),
    { view: optional(ClusterView), availability: optional(NodeAvailability) },
    ({ view, availability }) => new NodesRoutes({ view: ofRole(view), availability: ofRole(availability) }),
  );
  bind(HttpRouteContribution).toService(NodesRoutes);
  provide(
    bind(NodeWorkRoutes),
    { reads: optional(StateReads), work: optional(NodeWork) },
    ({ reads, work }) => new NodeWorkRoutes({ reads: ofRole(reads), work: ofRole(work) }),
  );
  bind(HttpRouteContribution).toService(NodeWorkRoutes);
});
