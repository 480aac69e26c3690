import { HttpRouteContribution } from '@steppe/agent-core/di';
import { Clock, optional, provide, Random } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { OperatorRoutes } from './operator-routes.js';
import { UnreadableRowsRoutes } from './unreadable-rows-routes.js';

export const snapshotsLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(OperatorRoutes),
    { state: optional(StateStore), leadership: optional(Leadership), clock: Clock, random: Random },
    ({ state, leadership, clock, random }) =>
      new OperatorRoutes({ state: ofRole(state), leadership: ofRole(leadership), clock, random }),
  );
  bind(HttpRouteContribution).toService(OperatorRoutes);
  provide(
    bind(UnreadableRowsRoutes),
    { state: optional(StateStore) },
    ({ state }) => new UnreadableRowsRoutes({ state: ofRole(state) }),
  );
  bind(HttpRouteContribution).toService(UnreadableRowsRoutes);
});
