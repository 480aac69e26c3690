import { memberName } from '@steppe/agent-core';
import { AgentIdentity, HttpRouteContribution } from '@steppe/agent-core/di';
import { ForcedGc, SchedulerSettings, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { WorkerPool } from '@steppe/scheduler/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { SchedulerSettingsRoutes } from './scheduler-settings-routes.js';
import { SchedulersRoutes } from './schedulers-routes.js';

export const schedulersLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(SchedulersRoutes),
    { identity: AgentIdentity, pool: optional(WorkerPool) },
    ({ identity, pool }) => new SchedulersRoutes({ serverName: memberName(identity), pool: ofRole(pool) }),
  );
  bind(HttpRouteContribution).toService(SchedulersRoutes);
  provide(
    bind(SchedulerSettingsRoutes),
    { reads: optional(StateReads), settings: optional(SchedulerSettings), gc: optional(ForcedGc) },
    ({ reads, settings, gc }) =>
      new SchedulerSettingsRoutes({ reads: ofRole(reads), settings: ofRole(settings), gc: ofRole(gc) }),
  );
  bind(HttpRouteContribution).toService(SchedulerSettingsRoutes);
});
