import { refreshMissing } from '../errors.js';
import type { FollowUps } from '../reconcile/follow-ups.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import type { Planner } from '../worker/planner.js';
import type { Attempt } from './attempt.js';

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
  make: (state: SchedulingState) => T,
): Promise<{ readonly attempt: T; readonly isExhausted: boolean }> {
  let { state } = planner;
  let attempt: T;
  let tries = 0;
  do {
    attempt = make(state);
    const draft = attempt.books.plan();
    // Follow-ups must exist before allocations refer to them.
    const placed = Object.values(draft?.nodeAllocation ?? {}).flat();
    for (const followUp of followUps.take(placed)) await planner.createEval(followUp);
    if (draft === undefined) return { attempt, isExhausted: false };
    const { result, newState } = await planner.submitPlan(draft);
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
