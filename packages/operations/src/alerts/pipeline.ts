import type { AlertState } from './alert-state.js';
import type { Evaluation } from './alert.js';
import { damp } from './stages/damp.js';
import { deliver, type Send } from './stages/deliver.js';
import { group } from './stages/group.js';
import { hold } from './stages/hold.js';
import { POLL_MS } from './timings.js';

export interface PipelineState extends AlertState {
  /** The time of the last poll on a monotonic clock. It is unset before the first poll. */
  readonly polledAtMs?: number;
}

/** A longer pause between two polls counts only this much, because nobody has observed the region during it. */
const MAX_ELAPSED_MS = 2 * POLL_MS;

/**
 * Passes the result of the evaluate stage through the other stages, and returns the state for the next poll. Damping
 * precedes grouping, because a postponed resolution must not cause a notification.
 */
export async function runPipeline(
  previous: PipelineState,
  evaluation: Evaluation,
  { nowMs, send }: { readonly nowMs: number; readonly send: Send },
): Promise<PipelineState> {
  const elapsedMs = Math.min(nowMs - (previous.polledAtMs ?? nowMs), MAX_ELAPSED_MS);
  const held = hold(previous.alerts, evaluation, elapsedMs);
  const damped = damp(held);
  const batch = group(damped.transitions);
  return { ...(await deliver({ ...previous, alerts: damped.alerts }, batch, send)), polledAtMs: nowMs };
}
