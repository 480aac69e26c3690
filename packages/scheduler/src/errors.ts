import { goQuote, isSteppeError, SteppeError } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';

/** Error codes of this package. */
type SchedulerErrorDetail =
  /** The settings of the worker pool are out of range or name an unknown scheduler. */
  | { readonly code: 'SCHEDULER_CONFIG_INVALID'; readonly key: 'num_schedulers' | 'enabled_schedulers' }
  /** A placement rule has a bad name, or nothing to call. */
  | { readonly code: 'PLACEMENT_RULE_INVALID'; readonly rule: string }
  /** This server's state did not reach an index in time. */
  | { readonly code: 'STATE_BEHIND'; readonly index: number }
  /** A plan places allocations for a job that the leader does not know. */
  | { readonly code: 'PLAN_JOB_NOT_FOUND'; readonly namespace: string; readonly jobId: string }
  /** A worker and the leader run incompatible scheduler versions. */
  | { readonly code: 'SCHEDULER_VERSION_MISMATCH'; readonly caller: number; readonly leader: number }
  /** Part of a plan was rejected, but the leader named no newer state. */
  | { readonly code: 'REFRESH_MISSING' }
  | { readonly code: PlainCode };

const TEXTS = {
  /** This server is not the leader, or scheduling is paused. */
  BROKER_DISABLED: 'eval broker disabled',
  /** No worker holds the evaluation. */
  EVAL_NOT_FOUND: 'Evaluation ID not found',
  EVAL_NOT_OUTSTANDING: 'evaluation is not outstanding',
  /** Another worker holds the evaluation by now. */
  EVAL_TOKEN_MISMATCH: 'evaluation token does not match',
  PLAN_QUEUE_DISABLED: 'plan queue is disabled',
  /** The server lost leadership while the plan was queued. */
  PLAN_QUEUE_FLUSHED: 'plan queue flushed',
  /** A volume became unavailable while a plan was written. The plan applier checks the plan again. */
  PLAN_OUTDATED: 'plan uses a volume or node that is no longer available',
  /** A dequeue request names no scheduler type. */
  DEQUEUE_WITHOUT_TYPE: 'dequeue requires at least one scheduler type',
  /** Workers have no access to the region's state. */
  NO_SCHEDULING_LINK: 'this server has no state to schedule on',
} as const;
type PlainCode = keyof typeof TEXTS;

export type SchedulerError = SteppeError<SchedulerErrorDetail>;

export function schedulerError(code: PlainCode, message: string = TEXTS[code]): SchedulerError {
  return new SteppeError({ code }, message);
}

/** Thrown by a `PlanStore`. */
export const planOutdated = (): SchedulerError => schedulerError('PLAN_OUTDATED');

export function configInvalid(key: 'num_schedulers' | 'enabled_schedulers', message: string): SchedulerError {
  return new SteppeError({ code: 'SCHEDULER_CONFIG_INVALID', key }, message);
}

export function ruleInvalid(rule: string, problem: string): SchedulerError {
  return new SteppeError({ code: 'PLACEMENT_RULE_INVALID', rule }, `placement rule ${goQuote(rule)} ${problem}`);
}

/** @param timeoutMs - shown as a Go duration, such as `5s` */
export function stateBehind(index: number, timeoutMs: number): SchedulerError {
  const shown = formatDurationMs(timeoutMs);
  return new SteppeError({ code: 'STATE_BEHIND', index }, `timed out after ${shown} waiting for index=${index}`);
}

export function planJobNotFound(namespace: string, jobId: string): SchedulerError {
  const message = `job ${goQuote(jobId)} in namespace ${goQuote(namespace)} not found`;
  return new SteppeError({ code: 'PLAN_JOB_NOT_FOUND', namespace, jobId }, message);
}

export function versionMismatch(caller: number, leader: number): SchedulerError {
  return new SteppeError(
    { code: 'SCHEDULER_VERSION_MISMATCH', caller, leader },
    `dequeue disallowed: calling scheduler version is ${caller}; leader version is ${leader}`,
  );
}

export function refreshMissing(): SchedulerError {
  return new SteppeError({ code: 'REFRESH_MISSING' }, 'missing state refresh after partial commit');
}

/** Whether the leader has taken an evaluation back, as it does when it steps down or its broker is paused. */
export const isTakenBack = (error: unknown): boolean =>
  ['EVAL_NOT_OUTSTANDING', 'EVAL_TOKEN_MISMATCH', 'PLAN_QUEUE_FLUSHED'].some((code) => isSteppeError(error, code));
