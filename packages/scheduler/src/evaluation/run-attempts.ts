import { refreshMissing } from '../errors.js';
import type { FollowUps } from '../reconcile/follow-ups.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import type { Planner, PlanOutcome } from '../worker/planner.js';
import type { Attempt } from './attempt.js';
import type { Decided } from './unwritten-plans.js';

export interface RunOptions {
  /** Maximum number of consecutive plans without progress. */
  readonly limit: number;
  readonly followUps: FollowUps;
  /** Whether to retry on the same state after a partial commit that names no newer state. */
  readonly retriesWithoutRefresh: boolean;
}

/**
 * Submits plans until one is fully committed, each based on the newest state.
 * @param make - computes one attempt from a state
 * @returns the last attempt, and whether the attempts are exhausted
 * @throws REFRESH_MISSING
 */
export async function runAttempts<T extends { readonly books: Attempt }>(
  planner: Planner,
  { limit, followUps, retriesWithoutRefresh }: RunOptions,
  make: (state: SchedulingState) => Decided<T> | Promise<Decided<T>>,
): Promise<{ readonly attempt: T; readonly isExhausted: boolean }> {
  let { state } = planner;
  let attempt: T;
  let tries = 0;
  do {
    const decided = await make(state);
    ({ attempt } = decided);
    const outcome = await submit(planner, attempt.books, followUps).finally(decided.settle);
    if (outcome === undefined) return { attempt, isExhausted: false };
    const { result, newState } = outcome;
    const isFull = attempt.books.account(result);
    if (newState === undefined) {
      if (isFull) return { attempt, isExhausted: false };
      if (!retriesWithoutRefresh) throw refreshMissing();
    }
    state = newState ?? state;
    tries = result.allocIndex > 0 ? 0 : tries + 1;
  } while (tries < limit);
  return { attempt, isExhausted: true };
}

/** @returns `undefined` if there is nothing to change */
async function submit(planner: Planner, attempt: Attempt, followUps: FollowUps): Promise<PlanOutcome | undefined> {
  const draft = attempt.plan();
  // Follow-ups must exist before allocations refer to them.
  const placed = Object.values(draft?.nodeAllocation ?? {}).flat();
  for (const followUp of followUps.take(placed)) await planner.createEval(followUp);
  return draft && planner.submitPlan(draft);
}
