import { Reloadable } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { LeaderPause, LeaderSchedulingClient, SchedulerThreads } from '@steppe/region';
import { ServerHost } from '@steppe/region-api/di';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { builtInScheduler, CoreScheduler } from '@steppe/scheduler';
import {
  BatchScheduler,
  SchedulerContribution,
  ServiceScheduler,
  SysbatchScheduler,
  SystemScheduler,
  WorkerPool,
  WorkerPoolOptions,
} from '@steppe/scheduler/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { SchedulerReload, schedulerSettings } from '../scheduling/scheduler-reload.js';

const THREADED = [
  { token: ServiceScheduler, type: 'service' },
  { token: BatchScheduler, type: 'batch' },
  { token: SystemScheduler, type: 'system' },
  { token: SysbatchScheduler, type: 'sysbatch' },
] as const;

/** The scheduler workers of this server, and their threads. */
export const schedulerWorkersModule = new ContainerModule(({ bind, rebind }) => {
  provide(bind(WorkerPoolOptions), { config: AgentConfig, host: ServerHost }, ({ config, host }) => ({
    ...schedulerSettings(config.server, host.cpuCount),
    cpuCount: host.cpuCount,
  }));
  provide(
    bind(CoreScheduler),
    { config: AgentConfig, store: LeaderSchedulingClient, clock: Clock, logger: namedLogger('nomad.core') },
    ({ config: { server }, ...deps }) =>
      new CoreScheduler(
        {
          evalThresholdMs: server.evalGcThresholdMs,
          batchEvalThresholdMs: server.batchEvalGcThresholdMs,
          jobThresholdMs: server.jobGcThresholdMs,
          nodeThresholdMs: server.nodeGcThresholdMs,
          deploymentThresholdMs: server.deploymentGcThresholdMs,
        },
        deps,
      ),
  );
  bind(SchedulerContribution).toService(CoreScheduler);
  provide(
    bind(SchedulerThreads),
    { host: ServerHost, state: StateStore, clock: Clock, logger: namedLogger('nomad.worker') },
    ({ host: { spawnSchedulerThread: spawn }, state, clock, logger }) =>
      new SchedulerThreads({ spawn, state, clock, logger }),
  );
  bind(Startable).toService(SchedulerThreads);
  provide(bind(LeaderPause), { leadership: Leadership, pool: WorkerPool }, (deps) => new LeaderPause(deps));
  bind(Startable).toService(LeaderPause);
  provide(
    bind(SchedulerReload),
    { host: ServerHost, pool: WorkerPool, logger: namedLogger('nomad') },
    ({ host, ...deps }) => new SchedulerReload({ cpuCount: host.cpuCount }, deps),
  );
  bind(Reloadable).toService(SchedulerReload);
  for (const { token, type } of THREADED) {
    provide(
      rebind(token),
      { config: AgentConfig, threads: SchedulerThreads, clock: Clock, random: Random },
      ({ config, threads, ...deps }) => {
        const here = builtInScheduler(type, deps);
        if (!config.server.schedulerThreads || config.devMode || !threads.areAvailable) return here;
        const threaded = threads.schedulerOf(type);
        return {
          type,
          // The threads only know the region's state, which does not contain a planned job.
          process: (evaluation, planner, options) =>
            (evaluation.annotatePlan ? here : threaded).process(evaluation, planner, options),
        };
      },
    );
  }
});
