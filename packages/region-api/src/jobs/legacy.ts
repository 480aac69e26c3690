import { AgentIdentity, HttpRouteContribution } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { JobDispatches, JobParser, JobPlans, JobRegistry, PeriodicJobs, StateReads } from '@steppe/region';
import { Clock, optional, provide, Startable } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { JobSettings, ServerHost } from '../shared/tokens.js';
import { JobCheckRoutes } from './job-check-routes.js';
import { JobRoutes } from './job-routes.js';
import { JobStatusesRoutes } from './job-statuses-routes.js';
import { JobsRoutes } from './jobs-routes.js';
import { LaunchRoutes } from './launch-routes.js';

export const jobsLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(JobSettings),
    { config: AgentConfig, identity: AgentIdentity },
    ({ config: { server }, identity: { region } }) => ({
      region,
      defaultPriority: server.jobDefaultPriority,
      maxPriority: server.jobMaxPriority,
      maxCount: server.jobMaxCount,
      maxSourceBytes: server.jobMaxSourceSizeBytes,
      trackedVersions: server.jobTrackedVersions,
    }),
  );
  provide(
    bind(JobParser),
    { host: ServerHost, clock: Clock },
    ({ host: { spawnParserThread: spawn }, clock }) => new JobParser({ spawn, clock }),
  );
  bind(Startable).toService(JobParser);
  provide(
    bind(JobsRoutes),
    { reads: optional(StateReads), jobs: optional(JobRegistry) },
    ({ reads, jobs }) => new JobsRoutes({ reads: ofRole(reads), jobs: ofRole(jobs) }),
  );
  bind(HttpRouteContribution).toService(JobsRoutes);
  provide(
    bind(JobRoutes),
    { reads: optional(StateReads), jobs: optional(JobRegistry) },
    ({ reads, jobs }) => new JobRoutes({ reads: ofRole(reads), jobs: ofRole(jobs) }),
  );
  bind(HttpRouteContribution).toService(JobRoutes);
  provide(
    bind(LaunchRoutes),
    { periodic: optional(PeriodicJobs), dispatches: optional(JobDispatches) },
    ({ periodic, dispatches }) => new LaunchRoutes({ periodic: ofRole(periodic), dispatches: ofRole(dispatches) }),
  );
  bind(HttpRouteContribution).toService(LaunchRoutes);
  provide(
    bind(JobStatusesRoutes),
    { reads: optional(StateReads) },
    ({ reads }) => new JobStatusesRoutes(ofRole(reads)),
  );
  bind(HttpRouteContribution).toService(JobStatusesRoutes);
  provide(
    bind(JobCheckRoutes),
    { settings: JobSettings, state: optional(StateStore), plans: optional(JobPlans), parser: JobParser, clock: Clock },
    ({ settings, state, plans, parser, clock }) =>
      new JobCheckRoutes(settings, { state: ofRole(state), plans: ofRole(plans), parser, clock }),
  );
  bind(HttpRouteContribution).toService(JobCheckRoutes);
});
