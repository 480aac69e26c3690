import type { RestartPolicy } from '@steppe/domain';
import { formatDurationMs } from '@steppe/values/internal';
import { WITHIN_POLICY } from '../task-events.js';

/** The restarts of a task in the current interval of its policy. */
export interface RestartCount {
  readonly count: number;
  /** Monotonic milliseconds. */
  readonly intervalStartMs: number;
}

export type RestartDecision =
  | { readonly action: 'restart'; readonly delayMs: number; readonly reason: string; readonly restarts: RestartCount }
  | { readonly action: 'fail'; readonly reason: string };

export interface RestartInput {
  readonly policy: RestartPolicy;
  /** Whether another attempt could succeed. */
  readonly isRecoverable: boolean;
  readonly monotonicMs: number;
  /** In [0, 1). */
  readonly random: number;
}

/** Maximum jitter of a restart delay, as a fraction of it. */
const JITTER = 0.25;

/** Applies the restart policy to a task that has ended or could not be started. */
export function decideRestart(before: RestartCount, question: RestartInput): RestartDecision {
  const { policy, isRecoverable, monotonicMs, random } = question;
  const { attempts, delayMs, intervalMs, mode } = policy;
  // If the policy allows no restarts, that is the reported reason for every kind of failure.
  if (attempts === 0) return { action: 'fail', reason: 'Policy allows no restarts' };
  if (!isRecoverable) return { action: 'fail', reason: 'Error was unrecoverable' };
  const restarts =
    monotonicMs - before.intervalStartMs > intervalMs
      ? { count: 1, intervalStartMs: monotonicMs }
      : { ...before, count: before.count + 1 };
  const jitterMs = delayMs * JITTER * random;
  if (restarts.count <= attempts) {
    return { action: 'restart', delayMs: delayMs + jitterMs, reason: WITHIN_POLICY, restarts };
  }
  if (mode === 'delay') {
    const leftMs = restarts.intervalStartMs + intervalMs - monotonicMs;
    const reason = 'Exceeded allowed attempts, applying a delay';
    return { action: 'restart', delayMs: leftMs + jitterMs, reason, restarts };
  }
  const interval = formatDurationMs(intervalMs);
  return { action: 'fail', reason: `Exceeded allowed attempts ${attempts} in interval ${interval} and mode is "fail"` };
}
