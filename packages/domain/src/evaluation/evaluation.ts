import {
  duration,
  flag,
  flagMap,
  integer,
  integerMap,
  list,
  map,
  object,
  optional,
  text,
  textList,
  timestamp,
  unixTime,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { FAILED_METRIC_WIRE, STORED_FAILED_METRIC_WIRE } from '../allocation/alloc-metric.js';
import { DESIRED_UPDATES_WIRE } from './desired-updates.js';

export type EvaluationStatus = 'pending' | 'blocked' | 'complete' | 'failed' | 'canceled';

/** Why an evaluation was created, as named by Nomad. */
export type EvaluationTrigger =
  | 'job-register'
  | 'job-deregister'
  | 'job-scaling'
  | 'periodic-job'
  | 'node-update'
  | 'node-drain'
  | 'alloc-stop'
  | 'alloc-failure'
  | 'alloc-reschedule'
  | 'reconnect'
  | 'max-disconnect-timeout'
  | 'queued-allocs'
  | 'max-plan-attempts'
  | 'preemption'
  | 'rolling-update'
  | 'deployment-watcher'
  | 'failed-follow-up'
  | 'scheduled';

/** A preempted allocation, as it was when the plan was made. */
const PREEMPTED_ALLOC_WIRE = wireSchema('PreemptedAlloc', {
  id: text('ID'),
  evalId: text('EvalID'),
  name: text('Name'),
  namespace: text('Namespace'),
  nodeId: text('NodeID'),
  nodeName: text('NodeName'),
  jobId: text('JobID'),
  jobType: text('JobType'),
  jobVersion: integer('JobVersion'),
  taskGroup: text('TaskGroup'),
  desiredStatus: text('DesiredStatus'),
  clientStatus: text('ClientStatus'),
  createTimeMs: unixTime('CreateTime'),
  modifyTimeMs: unixTime('ModifyTime'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});

const PLAN_ANNOTATIONS_WIRE = wireSchema('PlanAnnotations', {
  desiredTgUpdates: map('DesiredTGUpdates', DESIRED_UPDATES_WIRE),
  preemptedAllocs: optional(list('PreemptedAllocs', PREEMPTED_ALLOC_WIRE)),
});

const FIELDS = {
  id: text('ID'),
  namespace: text('Namespace'),
  priority: integer('Priority'),
  /** Type of the scheduler; see `SchedulerType`. */
  type: text('Type'),
  /** {@link EvaluationTrigger}. */
  triggeredBy: text('TriggeredBy'),
  jobId: text('JobID'),
  jobModifyIndex: integer('JobModifyIndex'),
  nodeId: text('NodeID'),
  nodeModifyIndex: integer('NodeModifyIndex'),
  deploymentId: text('DeploymentID'),
  /** {@link EvaluationStatus}. */
  status: text('Status'),
  statusDescription: text('StatusDescription'),
  /** Delay before the broker enqueues the evaluation. */
  waitMs: duration('Wait'),
  /** Unix milliseconds from which it may be delivered; 0 for immediately. */
  waitUntilMs: timestamp('WaitUntil'),
  nextEval: text('NextEval'),
  previousEval: text('PreviousEval'),
  /** The blocked evaluation for allocations that could not be placed. */
  blockedEval: text('BlockedEval'),
  /** Why placement failed, by group. */
  failedTgAllocs: map('FailedTGAllocs', FAILED_METRIC_WIRE),
  /** Computed node classes that were checked, and whether they are eligible. */
  classEligibility: flagMap('ClassEligibility'),
  /** Whether a constraint escapes the computed node class, so that class eligibility does not apply. */
  escapedComputedClass: flag('EscapedComputedClass'),
  quotaLimitReached: text('QuotaLimitReached'),
  missingNonNodeResources: textList('MissingNonNodeResources'),
  annotatePlan: flag('AnnotatePlan'),
  /** The changes planned by the evaluation, by group. */
  planAnnotations: object('PlanAnnotations', PLAN_ANNOTATIONS_WIRE),
  /** Number of allocations still to be placed, by group. */
  queuedAllocations: integerMap('QueuedAllocations'),
  /** Index of the state on which it was first scheduled. */
  snapshotIndex: integer('SnapshotIndex'),
  createTimeMs: unixTime('CreateTime'),
  modifyTimeMs: unixTime('ModifyTime'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
};

/** An evaluation: a request to reconcile the allocations of one job. The JSON omits zero values. */
export const EVALUATION_WIRE = wireSchema('Evaluation', FIELDS);

/** An evaluation as it is stored, with the details of its placement failures. */
export const STORED_EVALUATION_WIRE = wireSchema({
  ...FIELDS,
  failedTgAllocs: map('FailedTGAllocs', STORED_FAILED_METRIC_WIRE),
});
export type Evaluation = WireOf<typeof STORED_EVALUATION_WIRE>;

/** Whether the evaluation is in a terminal status. */
export function isTerminalEvaluation({ status }: Pick<Evaluation, 'status'>): boolean {
  return status === 'complete' || status === 'failed' || status === 'canceled';
}
