import { Clock, Logger, Metrics, Random, Startable } from '@steppe/runtime/di';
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
 * Binds the broker, the schedulers and the workers. The assembly binds `WorkerPoolOptions` and, if available,
 * `SchedulingStore`, `EvalSource` and `PlannerBackend`.
 */
export const schedulerModule = new ContainerModule(({ bind }) => {
  bind(EvalBroker)
    .toResolvedValue(
      (clock: Clock, random: Random, metrics: Metrics, store: SchedulingStore | undefined) =>
        new EvalBrokerImpl(
          {},
          { clock, random, metrics, jobEvalIndex: (namespace, jobId) => store?.jobEvalIndex(namespace, jobId) ?? 0 },
        ),
      [Clock, Random, Metrics, { serviceIdentifier: SchedulingStore, optional: true }],
    )
    .inSingletonScope();
  bind(RegionScheduling)
    .toResolvedValue(
      (
        broker: EvalBroker,
        store: SchedulingStore,
        rejections: PlanRejections | undefined,
        jobGcIntervalMs: number | undefined,
        clock: Clock,
        random: Random,
        logger: Logger,
        metrics: Metrics,
      ) =>
        new RegionSchedulingImpl({
          broker,
          store,
          rejections,
          jobGcIntervalMs,
          clock,
          random,
          logger: logger.named('nomad'),
          metrics,
        }),
      [
        EvalBroker,
        SchedulingStore,
        { serviceIdentifier: PlanRejections, optional: true },
        { serviceIdentifier: JobGcInterval, optional: true },
        Clock,
        Random,
        Logger,
        Metrics,
      ],
    )
    .inSingletonScope();
  for (const { token, type } of [
    { token: ServiceScheduler, type: 'service' },
    { token: BatchScheduler, type: 'batch' },
    { token: SystemScheduler, type: 'system' },
    { token: SysbatchScheduler, type: 'sysbatch' },
  ] as const) {
    bind(token)
      .toResolvedValue((clock: Clock, random: Random) => builtInScheduler(type, { clock, random }), [Clock, Random])
      .inSingletonScope();
    bind(SchedulerContribution).toService(token);
  }
  bind(DefaultWorkerPool)
    .toResolvedValue(
      (
        options: WorkerPoolOptions,
        source: EvalSource | undefined,
        broker: EvalBroker,
        link: PlannerBackend | undefined,
        schedulers: SchedulerContribution[],
        clock: Clock,
        random: Random,
        logger: Logger,
        metrics: Metrics,
      ) =>
        new WorkerPoolImpl(options, {
          source: source ?? new BrokerEvalSource({ broker, clock }),
          link,
          schedulers,
          clock,
          random,
          logger: logger.named('nomad.worker'),
          metrics,
        }),
      [
        WorkerPoolOptions,
        { serviceIdentifier: EvalSource, optional: true },
        EvalBroker,
        { serviceIdentifier: PlannerBackend, optional: true },
        { serviceIdentifier: SchedulerContribution, isMultiple: true },
        Clock,
        Random,
        Logger,
        Metrics,
      ],
    )
    .inSingletonScope();
  bind(WorkerPool).toService(DefaultWorkerPool);
  bind(Startable).toService(DefaultWorkerPool);
});
