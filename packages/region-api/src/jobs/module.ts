import { AgentIdentity } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import type { DriverSchemas } from '@steppe/domain/internal';
import { JobAdmission, JobReader, PlacementRule, TaskDriver } from '@steppe/extension';
import { JobRegistry } from '@steppe/region';
import {
  createJobReader,
  JobAdmissions,
  JobDispatches,
  JobHealthCache,
  JobHealthMetrics,
  JobParser,
  JobPlans,
  PeriodicJobs,
  PeriodicLauncher,
  REGION_RULES,
  RegionRules,
  SEARCH_CONTEXTS,
  StateReads,
} from '@steppe/region/internal';
import { Clock, Logger, many, MetricSource, namedLogger, provide, Random, Startable, token } from '@steppe/runtime/di';
import { SchedulerContribution } from '@steppe/scheduler/di';
import { Leadership, StateStore, StateTable } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { JobSettings, SearchContext, ServerHost } from '../shared/tokens.js';
import { JOBS_API } from './contract.js';
import { driverSchemas } from './driver-schemas.js';
import { jobsHandlers } from './handlers.js';
import { vaultJobSettings } from './vault-settings.js';

const Schemas = token<DriverSchemas>('@steppe/region-api/DriverSchemas');

export const jobsModule = new ContainerModule(({ bind }) => {
  bind(Schemas).toDynamicValue((context) =>
    driverSchemas(() => context.getAll(TaskDriver), context.get(Logger).named('nomad')),
  );
  provide(bind(JobReader), { state: StateStore }, createJobReader);
  provide(
    bind(JobSettings),
    { config: AgentConfig, identity: AgentIdentity, schemas: Schemas },
    ({ config: { server }, config, identity: { region }, schemas }) => ({
      region,
      defaultPriority: server.jobDefaultPriority,
      maxPriority: server.jobMaxPriority,
      maxCount: server.jobMaxCount,
      maxSourceBytes: server.jobMaxSourceSizeBytes,
      trackedVersions: server.jobTrackedVersions,
      driverSchemas: schemas,
      ...vaultJobSettings(config),
    }),
  );
  provide(
    bind(JobParser),
    { host: ServerHost, clock: Clock },
    ({ host: { spawnParserThread: spawn }, clock }) => new JobParser({ spawn, clock }),
  );
  bind(Startable).toService(JobParser);
  bind(StateTable).toConstantValue(REGION_RULES);
  provide(
    bind(RegionRules),
    {
      admissions: many(JobAdmission),
      placements: many(PlacementRule),
      state: StateStore,
      leadership: Leadership,
      clock: Clock,
      logger: namedLogger('nomad.admission'),
    },
    (deps) => new RegionRules(deps),
  );
  bind(Startable).toService(RegionRules);
  provide(
    bind(JobAdmissions),
    {
      settings: JobSettings,
      rules: many(JobAdmission),
      regionRules: RegionRules,
      state: StateStore,
      clock: Clock,
      logger: namedLogger('nomad.admission'),
    },
    ({ settings, ...deps }) => new JobAdmissions(settings, deps),
  );
  bind(Startable).toService(JobAdmissions);
  provide(
    bind(JobRegistry),
    { settings: JobSettings, state: StateStore, admissions: JobAdmissions, clock: Clock, random: Random },
    ({ settings, ...deps }) => new JobRegistry(settings, deps),
  );
  provide(
    bind(JobPlans),
    {
      settings: JobSettings,
      state: StateStore,
      admissions: JobAdmissions,
      schedulers: many(SchedulerContribution),
      clock: Clock,
      random: Random,
    },
    ({ settings, ...deps }) => new JobPlans(settings, deps),
  );
  provide(
    bind(JobDispatches),
    { settings: JobSettings, state: StateStore, admissions: JobAdmissions, clock: Clock, random: Random },
    ({ settings, ...deps }) => new JobDispatches(settings, deps),
  );
  provide(
    bind(PeriodicJobs),
    { settings: JobSettings, state: StateStore, admissions: JobAdmissions, clock: Clock, random: Random },
    ({ settings, ...deps }) => new PeriodicJobs(settings, deps),
  );
  provide(
    bind(PeriodicLauncher),
    { state: StateStore, leadership: Leadership, jobs: PeriodicJobs, clock: Clock, logger: namedLogger('nomad') },
    (deps) => new PeriodicLauncher(deps),
  );
  bind(Startable).toService(PeriodicLauncher);
  provide(bind(JobHealthCache), { state: StateStore, clock: Clock }, (deps) => new JobHealthCache(deps));
  bind(Startable).toService(JobHealthCache);
  provide(
    bind(MetricSource),
    { state: StateStore, leadership: Leadership, health: JobHealthCache, clock: Clock },
    (deps) => new JobHealthMetrics(deps),
  );
  provide(
    bind(JOBS_API.handlers),
    {
      settings: JobSettings,
      state: StateStore,
      reads: StateReads,
      admissions: JobAdmissions,
      jobs: JobRegistry,
      plans: JobPlans,
      parser: JobParser,
      periodic: PeriodicJobs,
      dispatches: JobDispatches,
      health: JobHealthCache,
      clock: Clock,
    },
    jobsHandlers,
  );
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.jobs);
});
