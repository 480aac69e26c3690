import type { Evaluation } from '@steppe/domain';
import type { SchedulingState } from '../state/scheduling-state.js';

/** A larger plan is worth a commit of its own. */
const MAX_COUNT = 10;
/** Includes those that have ended. */
const MAX_ALLOCATIONS = 50;

/** Whether an evaluation makes a plan of a few allocations, which compete with others only for the resources of nodes. */
export function isSmallEvaluation({ namespace, jobId, type }: Evaluation, state: SchedulingState): boolean {
  if (type !== 'service' && type !== 'batch') return false;
  const groups = state.job(namespace, jobId)?.taskGroups ?? [];
  return (
    groups.reduce((sum, { count }) => sum + (count || 1), 0) <= MAX_COUNT &&
    groups.every(({ volumes }) => Object.keys(volumes).length === 0) &&
    state.allocationsOfJob(namespace, jobId).length <= MAX_ALLOCATIONS
  );
}
