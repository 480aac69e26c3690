import { ambient, many, namedLogger, optional, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule, type ResolutionContext, type ServiceIdentifier } from 'inversify';
import { EvalBroker as EvalBrokerImpl } from '../broker/eval-broker.js';
import { BrokerEvalSource } from '../broker/broker-eval-source.js';
import { builtInScheduler } from '../evaluation/built-in-scheduler.js';
import { RegionScheduling as RegionSchedulingImpl } from '../leader/region-scheduling.js';
import { createWorkPool } from '../pool/work-pool.js';
import { WorkerPoolImpl } from '../worker/worker-pool.js';
import {
  BatchScheduler,
  DefaultWorkerPool,
  DefaultWorkPool,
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
  WorkPool,
  WorkPoolOptions,
} from './tokens.js';

const IDLE: Startable = { name: 'unused', phase: 'work', start: async () => undefined, stop: async () => undefined };

/**
 * Binds the work pool, which needs `WorkPoolOptions`, and Nomad's scheduling: the broker, the schedulers, and their workers, which need
 * `WorkerPoolOptions`. A part whose options are not bound is not started.
 */
export const schedulerModule = new ContainerModule(({ bind }) => {
  provide(
    bind(DefaultWorkPool),
    { ...ambient, options: WorkPoolOptions, logger: namedLogger('work_pool') },
    ({ options, ...deps }) => {
      const own = { ...options };
      const { clock = deps.clock, random = deps.random, logger = deps.logger, metrics = deps.metrics } = own;
      return createWorkPool({ ...own, clock, random, logger, metrics });
    },
  );
  bind(WorkPool).toService(DefaultWorkPool);
  const startWith = (options: ServiceIdentifier, create: (context: ResolutionContext) => Startable): void =>
    void bind(Startable)
      .toDynamicValue((context) => (context.get(options, { optional: true }) === undefined ? IDLE : create(context)))
      .inSingletonScope();
  startWith(WorkPoolOptions, (context) => {
    const pool = context.get(WorkPool);
    return { ...IDLE, name: 'work-pool', stop: ({ signal }) => pool.close({ signal }) };
  });
  provide(
    bind(EvalBroker),
    { ...ambient, store: optional(SchedulingStore) },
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
      ...ambient,
      logger: namedLogger('nomad'),
    },
    (deps) => new RegionSchedulingImpl(deps),
  );
  for (const { token, type } of [
    { token: ServiceScheduler, type: 'service' },
    { token: BatchScheduler, type: 'batch' },
    { token: SystemScheduler, type: 'system' },
    { token: SysbatchScheduler, type: 'sysbatch' },
  ] as const) {
    provide(bind(token), { clock: ambient.clock, random: ambient.random }, (deps) => builtInScheduler(type, deps));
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
      ...ambient,
      logger: namedLogger('nomad.worker'),
    },
    ({ options, source, broker, ...deps }) =>
      new WorkerPoolImpl(options, { ...deps, source: source ?? new BrokerEvalSource({ broker, clock: deps.clock }) }),
  );
  bind(WorkerPool).toService(DefaultWorkerPool);
  startWith(WorkerPoolOptions, (context) => context.get(DefaultWorkerPool));
});
