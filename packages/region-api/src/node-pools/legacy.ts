import { HttpRouteContribution } from '@steppe/agent-core/di';
import { NodePools, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { NodePoolRoutes } from './node-pool-routes.js';

export const nodePoolsLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(NodePoolRoutes),
    { reads: optional(StateReads), pools: optional(NodePools) },
    ({ reads, pools }) => new NodePoolRoutes({ reads: ofRole(reads), pools: ofRole(pools) }),
  );
  bind(HttpRouteContribution).toService(NodePoolRoutes);
});
