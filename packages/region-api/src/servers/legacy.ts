import { HttpRouteContribution } from '@steppe/agent-core/di';
import { AutopilotSettings, HealthWatch, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { ClusterView } from '../shared/tokens.js';
import { AutopilotRoutes } from './autopilot-routes.js';
import { RaftRoutes } from './raft-routes.js';
import { ServerChanges } from './server-changes.js';
import { StatusRoutes } from './status-routes.js';

export const serversLegacy = new ContainerModule(({ bind }) => {
  provide(bind(StatusRoutes), { view: optional(ClusterView) }, ({ view }) => new StatusRoutes(ofRole(view)));
  bind(HttpRouteContribution).toService(StatusRoutes);
  provide(
    bind(RaftRoutes),
    { view: optional(ClusterView), changes: optional(ServerChanges) },
    ({ view, changes }) => new RaftRoutes({ view: ofRole(view), changes: ofRole(changes) }),
  );
  bind(HttpRouteContribution).toService(RaftRoutes);
  provide(
    bind(AutopilotRoutes),
    { reads: optional(StateReads), settings: optional(AutopilotSettings), health: optional(HealthWatch) },
    ({ reads, settings, health }) =>
      new AutopilotRoutes({ reads: ofRole(reads), settings: ofRole(settings), health: ofRole(health) }),
  );
  bind(HttpRouteContribution).toService(AutopilotRoutes);
});
