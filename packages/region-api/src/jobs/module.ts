import { Clock, many, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { SchedulerContribution } from '@steppe/scheduler/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { JobDispatches, JobPlans, JobRegistry, PeriodicJobs, PeriodicLauncher } from '@steppe/region';
import { JobSettings } from '../shared/tokens.js';

export const jobsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(JobRegistry),
    { settings: JobSettings, state: StateStore, clock: Clock, random: Random },
    ({ settings, ...deps }) => new JobRegistry(settings, deps),
  );
  provide(
    bind(JobPlans),
    { settings: JobSettings, state: StateStore, schedulers: many(SchedulerContribution), clock: Clock, random: Random },
    ({ settings, ...deps }) => new JobPlans(settings, deps),
  );
  provide(
    bind(JobDispatches),
    { settings: JobSettings, state: StateStore, clock: Clock, random: Random },
    ({ settings, ...deps }) => new JobDispatches(settings, deps),
  );
  provide(
    bind(PeriodicJobs),
    { settings: JobSettings, state: StateStore, clock: Clock, random: Random },
    ({ settings, ...deps }) => new PeriodicJobs(settings, deps),
  );
  provide(
    bind(PeriodicLauncher),
    { state: StateStore, leadership: Leadership, jobs: PeriodicJobs, clock: Clock, logger: namedLogger('nomad') },
    (deps) => new PeriodicLauncher(deps),
  );
  bind(Startable).toService(PeriodicLauncher);
});
