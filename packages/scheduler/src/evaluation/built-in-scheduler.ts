import { GenericScheduler, type SchedulerDeps } from '../generic/generic-scheduler.js';
import { SystemScheduler } from '../system/system-scheduler.js';
import type { SchedulerContribution } from '../worker/scheduler-contribution.js';

/** Evaluation types with a built-in scheduler. Garbage collection has a scheduler of its own. */
export const BUILT_IN_SCHEDULERS = ['service', 'batch', 'system', 'sysbatch'] as const;
export type BuiltInScheduler = (typeof BUILT_IN_SCHEDULERS)[number];

/** Creates the scheduler for an evaluation type. */
export function builtInScheduler(type: BuiltInScheduler, deps: SchedulerDeps): SchedulerContribution {
  return type === 'service' || type === 'batch'
    ? new GenericScheduler({ type }, deps)
    : new SystemScheduler({ type }, deps);
}
