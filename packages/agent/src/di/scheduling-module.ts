import { AgentConfig } from '@steppe/config/di';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, Logger, Metrics, Random, Startable } from '@steppe/runtime/di';
import { builtInScheduler, CoreScheduler, PlanRejectionTracker } from '@steppe/scheduler';
import {
  BatchScheduler,
  EvalSource,
  JobGcInterval,
  PlannerBackend,
  PlanRejections,
  RegionScheduling,
  SchedulerContribution,
  SchedulingStore,
  ServiceScheduler,
  SysbatchScheduler,
  SystemScheduler,
  WorkerPool,
  WorkerPoolOptions,
} from '@steppe/scheduler/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import {
  LeaderPause,
  LeaderSchedulingClient,
  NodeAvailability,
  SchedulerThreads,
  SchedulingEndpoints,
  SchedulingService,
  StateBackedSchedulingStore,
} from '@steppe/region';
import { SchedulerReload, schedulerSettings } from '../reload/scheduler-reload.js';
import { AgentHost, AgentIdentity, Reloadable } from './tokens.js';

const THREADED = [
  { token: ServiceScheduler, type: 'service' },
  { token: BatchScheduler, type: 'batch' },
  { token: SystemScheduler, type: 'system' },
  { token: SysbatchScheduler, type: 'sysbatch' },
] as const;

/** Connects scheduling to the region's state, the leader and leadership changes. */
export const schedulingModule = new ContainerModule(({ bind, rebind }) => {
  bind(WorkerPoolOptions).toResolvedValue(
    (config: AgentConfig, host: AgentHost) => ({
      ...schedulerSettings(config.server, host.cpuCount),
      cpuCount: host.cpuCount,
    }),
    [AgentConfig, AgentHost],
  );
  bind(StateBackedSchedulingStore).toResolvedValue(
    (state: StateStore, clock: Clock) => new StateBackedSchedulingStore({ state, clock }),
    [StateStore, Clock],
  );
  bind(SchedulingStore).toService(StateBackedSchedulingStore);
  bind(JobGcInterval).toResolvedValue(({ server }: AgentConfig) => server.jobGcIntervalMs, [AgentConfig]);
  bind(PlanRejections).toResolvedValue(
    (
      { server: { planRejectionTracker } }: AgentConfig,
      availability: NodeAvailability,
      clock: Clock,
      logger: Logger,
      metrics: Metrics,
    ) =>
      planRejectionTracker.enabled
        ? new PlanRejectionTracker(planRejectionTracker, {
            keepOut: (nodeId) => availability.keepOut(nodeId),
            clock,
            logger: logger.named('nomad.planner'),
            metrics,
          })
        : { rejected: () => undefined },
    [AgentConfig, NodeAvailability, Clock, Logger, Metrics],
  );
  bind(LeaderSchedulingClient).toResolvedValue(
    (
      identity: AgentIdentity,
      scheduling: RegionScheduling,
      store: StateBackedSchedulingStore,
      leadership: Leadership,
      rpc: RpcClient,
      clock: Clock,
    ) =>
      new LeaderSchedulingClient({
        serverId: identity.serverId ?? '',
        entrance: scheduling.entrance,
        store,
        leadership,
        rpc,
        clock,
      }),
    [AgentIdentity, RegionScheduling, StateBackedSchedulingStore, Leadership, RpcClient, Clock],
  );
  bind(EvalSource).toService(LeaderSchedulingClient);
  bind(PlannerBackend).toService(LeaderSchedulingClient);
  bind(CoreScheduler).toResolvedValue(
    ({ server }: AgentConfig, store: LeaderSchedulingClient, clock: Clock, logger: Logger) =>
      new CoreScheduler(
        {
          evalThresholdMs: server.evalGcThresholdMs,
          batchEvalThresholdMs: server.batchEvalGcThresholdMs,
          jobThresholdMs: server.jobGcThresholdMs,
          nodeThresholdMs: server.nodeGcThresholdMs,
          deploymentThresholdMs: server.deploymentGcThresholdMs,
        },
        { store, clock, logger: logger.named('nomad.core') },
      ),
    [AgentConfig, LeaderSchedulingClient, Clock, Logger],
  );
  bind(SchedulerContribution).toService(CoreScheduler);
  bind(SchedulingEndpoints).toResolvedValue(
    ({ entrance }: RegionScheduling, store: StateBackedSchedulingStore, leadership: Leadership) =>
      new SchedulingEndpoints({ entrance, store, leadership }),
    [RegionScheduling, StateBackedSchedulingStore, Leadership],
  );
  bind(RpcContribution).toService(SchedulingEndpoints);
  bind(SchedulingService).toResolvedValue(
    ({ leader }: RegionScheduling, state: StateStore, leadership: Leadership, logger: Logger) =>
      new SchedulingService({ leader, state, leadership, logger: logger.named('nomad') }),
    [RegionScheduling, StateStore, Leadership, Logger],
  );
  bind(Startable).toService(SchedulingService);
  bind(SchedulerThreads).toResolvedValue(
    ({ spawnSchedulerThread: spawn }: AgentHost, state: StateStore, clock: Clock, logger: Logger) =>
      new SchedulerThreads({ spawn, state, clock, logger: logger.named('nomad.worker') }),
    [AgentHost, StateStore, Clock, Logger],
  );
  bind(Startable).toService(SchedulerThreads);
  for (const { token, type } of THREADED) {
    rebind(token).toResolvedValue(
      (config: AgentConfig, threads: SchedulerThreads, clock: Clock, random: Random) => {
        const here = builtInScheduler(type, { clock, random });
        if (!config.server.schedulerThreads || config.devMode || !threads.areAvailable) return here;
        const threaded = threads.schedulerOf(type);
        return {
          type,
          // The threads only know the region's state, which does not contain a planned job.
          process: (evaluation, planner, options) =>
            (evaluation.annotatePlan ? here : threaded).process(evaluation, planner, options),
        };
      },
      [AgentConfig, SchedulerThreads, Clock, Random],
    );
  }
  bind(LeaderPause).toResolvedValue(
    (leadership: Leadership, pool: WorkerPool) => new LeaderPause({ leadership, pool }),
    [Leadership, WorkerPool],
  );
  bind(Startable).toService(LeaderPause);

  bind(SchedulerReload).toResolvedValue(
    (host: AgentHost, pool: WorkerPool, logger: Logger) =>
      new SchedulerReload({ cpuCount: host.cpuCount }, { pool, logger: logger.named('nomad') }),
    [AgentHost, WorkerPool, Logger],
  );
  bind(Reloadable).toService(SchedulerReload);
});
