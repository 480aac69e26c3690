import { Reloadable } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { PlacementRule } from '@steppe/extension';
import { SchedulerThreads } from '@steppe/region';
import { EvaluationRouter, LeaderPause, LeaderSchedulingClient, RegionRules } from '@steppe/region/internal';
import { ServerHost } from '@steppe/region-api/di';
import { Clock, many, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { waitForMicrotasks } from '@steppe/runtime/internal';
import {
  builtInScheduler,
  CoreScheduler,
  GenericScheduler,
  SystemScheduler as PerNodeScheduler,
} from '@steppe/scheduler';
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
import { extensionsWithRules } from '../scheduling/extensions-with-rules.js';
import { replacedSchedulersWarning } from '../scheduling/replaced-schedulers.js';
import { SchedulerReload, schedulerSettings } from '../scheduling/scheduler-reload.js';

const THREADED = [
  { token: ServiceScheduler, type: 'service', kind: GenericScheduler },
  { token: BatchScheduler, type: 'batch', kind: GenericScheduler },
  { token: SystemScheduler, type: 'system', kind: PerNodeScheduler },
  { token: SysbatchScheduler, type: 'sysbatch', kind: PerNodeScheduler },
] as const;

const SCHEDULER_DEPS = {
  rules: many(PlacementRule),
  clock: Clock,
  random: Random,
  logger: namedLogger('nomad.worker'),
};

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
    { ...SCHEDULER_DEPS, config: AgentConfig, host: ServerHost, state: StateStore },
    ({ config: { server, client, devMode }, host, rules, ...deps }) => {
      const spawn = server.schedulerThreads && !devMode ? host.spawnSchedulerThread : undefined;
      const threaded = { ...deps, spawn, yieldToReplies: waitForMicrotasks };
      if (spawn === undefined || rules.length === 0) return new SchedulerThreads(threaded);
      // Refuses invalid rules before they are compared.
      builtInScheduler('service', { ...deps, rules });
      const found = extensionsWithRules(rules, host.extensions ?? [], deps);
      if ('obstacle' in found) return new SchedulerThreads({ ...deps, spawn: undefined, ruleObstacle: found.obstacle });
      const { extensions } = found;
      const roles = { server: true, client: client.enabled };
      return new SchedulerThreads({
        ...threaded,
        rules: { names: rules.map(({ name }) => name), extensions, roles },
      });
    },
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
  provide(
    bind(EvaluationRouter),
    {
      ...SCHEDULER_DEPS,
      regionRules: RegionRules,
      threads: SchedulerThreads,
      state: StateStore,
      leadership: Leadership,
    },
    (deps) => new EvaluationRouter(deps),
  );
  const builtIn = new Set<SchedulerContribution>();
  for (const { token, type, kind } of THREADED) {
    provide(rebind(token), { router: EvaluationRouter }, ({ router }) => {
      const scheduler = router.schedulerOf(type);
      // Modules tell a built-in scheduler from a replacement by its class.
      Object.setPrototypeOf(scheduler, kind.prototype);
      builtIn.add(scheduler);
      return scheduler;
    });
  }
  provide(
    bind(Startable),
    { ...SCHEDULER_DEPS, schedulers: many(SchedulerContribution) },
    ({ schedulers, ...deps }) => {
      const replaced = schedulers.filter(
        (each) => !builtIn.has(each) && THREADED.some(({ type }) => type === each.type),
      );
      return replacedSchedulersWarning({ ...deps, replaced });
    },
  );
});
