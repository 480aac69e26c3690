import { Clock, many, Metrics, namedLogger, optional, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { EvalBroker as EvalBrokerImpl } from '../broker/eval-broker.js';
import { BrokerEvalSource } from '../broker/broker-eval-source.js';
import { builtInScheduler } from '../evaluation/built-in-scheduler.js';
import { RegionScheduling as RegionSchedulingImpl } from '../leader/region-scheduling.js';
import { WorkerPoolImpl } from '../worker/worker-pool.js';
import {
  BatchScheduler,
  DefaultWorkerPool,
  EvalBroker,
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
} from './tokens.js';

/**
 * Binds the broker, the schedulers and the workers. The application binds `WorkerPoolOptions` and, if available,
 * `SchedulingStore`, `EvalSource` and `PlannerBackend`.
 */
export const schedulerModule = new ContainerModule(({ bind }) => {
  provide(
    bind(EvalBroker),
    { clock: Clock, random: Random, metrics: Metrics, store: optional(SchedulingStore) },
    ({ store, ...deps }) =>
      new EvalBrokerImpl(
        {},
        { ...deps, jobEvalIndex: (namespace, jobId) => store?.jobEvalIndex(namespace, jobId) ?? 0 },
      ),
  );
  provide(
    bind(RegionScheduling),
    {
      broker: EvalBroker,
      store: SchedulingStore,
      rejections: optional(PlanRejections),
      jobGcIntervalMs: optional(JobGcInterval),
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad'),
      metrics: Metrics,
    },
    (deps) => new RegionSchedulingImpl(deps),
  );
  for (const { token, type } of [
    { token: ServiceScheduler, type: 'service' },
    { token: BatchScheduler, type: 'batch' },
    { token: SystemScheduler, type: 'system' },
    { token: SysbatchScheduler, type: 'sysbatch' },
  ] as const) {
    provide(bind(token), { clock: Clock, random: Random }, (deps) => builtInScheduler(type, deps));
    bind(SchedulerContribution).toService(token);
  }
  provide(
    bind(DefaultWorkerPool),
    {
      options: WorkerPoolOptions,
      source: optional(EvalSource),
      broker: EvalBroker,
      link: optional(PlannerBackend),
      schedulers: many(SchedulerContribution),
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad.worker'),
      metrics: Metrics,
    },
    ({ options, source, broker, ...deps }) =>
      new WorkerPoolImpl(options, { ...deps, source: source ?? new BrokerEvalSource({ broker, clock: deps.clock }) }),
  );
  bind(WorkerPool).toService(DefaultWorkerPool);
  bind(Startable).toService(DefaultWorkerPool);
});
