import { flag, integer, object, text, wireSchema, type WireOf } from '../wire/wire-schema.js';

const PREEMPTION_WIRE = wireSchema('PreemptionConfig', {
  system: flag('SystemSchedulerEnabled', true),
  sysbatch: flag('SysBatchSchedulerEnabled'),
  batch: flag('BatchSchedulerEnabled'),
  service: flag('ServiceSchedulerEnabled'),
});

/** Rules that are safer than Nomad's. They are stored, so that all servers of a region decide alike. */
export const SAFEGUARDS_WIRE = wireSchema('SchedulerSafeguards', {
  holdCsiVolumes: flag('HoldCSIVolumes'),
  keepMountFlags: flag('KeepMountFlags'),
  haltDrains: flag('HaltDrains'),
  haltRestarts: flag('HaltRestarts'),
  strictNamespaces: flag('StrictNamespaces'),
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
  /** Steppe only. A write without them keeps the stored ones. */
  safeguards: object('Safeguards', SAFEGUARDS_WIRE),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});
export type SchedulerConfiguration = WireOf<typeof SCHEDULER_CONFIGURATION_WIRE>;

/** Without safeguards, the JSON has only the fields that Nomad has. */
export function encodeSchedulerConfiguration(configuration: SchedulerConfiguration): Record<string, unknown> {
  const json = SCHEDULER_CONFIGURATION_WIRE.encode(configuration);
  if (configuration.safeguards === undefined) delete json['Safeguards'];
  return json;
}

/** Initial configuration of a region. */
export const DEFAULT_SCHEDULER_CONFIGURATION: SchedulerConfiguration = Object.freeze({
  ...SCHEDULER_CONFIGURATION_WIRE.empty,
  preemption: PREEMPTION_WIRE.empty,
});
