import { flag, integer, object, text, wireSchema, type WireOf } from '../wire/wire-schema.js';

const PREEMPTION_WIRE = wireSchema('PreemptionConfig', {
  system: flag('SystemSchedulerEnabled', true),
  sysbatch: flag('SysBatchSchedulerEnabled'),
  batch: flag('BatchSchedulerEnabled'),
  service: flag('ServiceSchedulerEnabled'),
});

/** Valid values of `SchedulerAlgorithm`. */
export const SCHEDULER_ALGORITHMS: readonly string[] = ['binpack', 'spread'];

/** The region's settings for all schedulers, `/v1/operator/scheduler/configuration`. */
export const SCHEDULER_CONFIGURATION_WIRE = wireSchema('SchedulerConfiguration', {
  /** One of {@link SCHEDULER_ALGORITHMS}. */
  algorithm: text('SchedulerAlgorithm', 'binpack'),
  /** Job types that may preempt allocations of lower priority. */
  preemption: object('PreemptionConfig', PREEMPTION_WIRE),
  memoryOversubscription: flag('MemoryOversubscriptionEnabled'),
  rejectJobRegistration: flag('RejectJobRegistration'),
  pauseEvalBroker: flag('PauseEvalBroker'),
  /** Number of nodes compared for jobs with affinities or spreads; 0 for the default of 100. */
  nodeLimitForFeasibilityChecks: integer('NodeLimitForFeasibilityChecks'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});
export type SchedulerConfiguration = WireOf<typeof SCHEDULER_CONFIGURATION_WIRE>;

/** Initial configuration of a region. */
export const DEFAULT_SCHEDULER_CONFIGURATION: SchedulerConfiguration = Object.freeze({
  ...SCHEDULER_CONFIGURATION_WIRE.empty,
  preemption: PREEMPTION_WIRE.empty,
});
