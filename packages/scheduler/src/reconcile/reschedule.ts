import type { Allocation, Evaluation } from '@steppe/domain';
import type { RescheduleEvent, ReschedulePolicy, RescheduleTracker } from '@steppe/domain/internal';
import { isAhead } from '@steppe/runtime/internal';
import { unknownSinceMs } from './disconnect.js';

/** Whether a failed allocation is replaced, and when. */
export type RescheduleDecision =
  | { readonly kind: 'now' }
  /** `dueMs` is in Unix milliseconds. */
  | { readonly kind: 'later'; readonly dueMs: number }
  | { readonly kind: 'never' };

export interface RescheduleContext {
  /** The evaluation being processed. */
  readonly evalId: string;
  readonly nowMs: number;
  readonly evaluation: (id: string) => Evaluation | undefined;
}

/** Replacements that are due this soon happen now. */
const NOW_WINDOW_MS = 1_000;
const KEPT_EVENTS = 5;

/** End of an allocation in Unix milliseconds: its disconnect, the end of its last task, or else its last change. */
function endedAtMs(allocation: Allocation): number {
  const { clientStatus, taskStates, modifyTimeMs } = allocation;
  if (clientStatus === 'unknown') return unknownSinceMs(allocation);
  const ends = Object.values(taskStates).map(({ finishedAtMs }) => finishedAtMs);
  return Math.max(0, ...ends) || modifyTimeMs;
}

/**
 * Decides whether and when a failed or unknown allocation is replaced.
 *
 * Differs from Nomad: once the follow-up evaluation is due, any evaluation replaces the allocation. The follow-up may
 * have been canceled as obsolete, and nothing else would replace it.
 */
export function rescheduleDecision(
  allocation: Allocation,
  policy: ReschedulePolicy | undefined,
  { evalId, nowMs, evaluation }: RescheduleContext,
): RescheduleDecision {
  const hasCome = (followUpId: string): boolean =>
    followUpId === evalId || (followUpId !== '' && (evaluation(followUpId)?.waitUntilMs ?? 0) <= nowMs);
  if (allocation.nextAllocation !== '') return { kind: 'never' };
  if (allocation.desiredTransition?.forceReschedule === true) return { kind: 'now' };
  const isDown = allocation.clientStatus === 'failed' || allocation.clientStatus === 'unknown';
  if (!isDown || policy === undefined || !isEligible(allocation, policy)) return { kind: 'never' };
  const endedMs = endedAtMs(allocation);
  const dueMs = (isAhead(endedMs, nowMs) ? nowMs : endedMs) + rescheduleDelayMs(allocation, policy);
  const isItsTime = dueMs - nowMs <= NOW_WINDOW_MS || hasCome(allocation.followupEvalId);
  return isItsTime ? { kind: 'now' } : { kind: 'later', dueMs };
}

/** Whether a failed allocation is replaced at all, now or later. */
export function isReplaceable(allocation: Allocation, policy: ReschedulePolicy | undefined): boolean {
  const context = { evalId: '', nowMs: endedAtMs(allocation), evaluation: () => undefined };
  return rescheduleDecision(allocation, policy, context).kind !== 'never';
}

/** System jobs have no `reschedule` block. They back off as services do by default. */
export const SYSTEM_RESCHEDULE: ReschedulePolicy = {
  unlimited: true,
  attempts: 0,
  intervalMs: 0,
  delayMs: 30_000,
  delayFunction: 'exponential',
  maxDelayMs: 3_600_000,
};

function isEligible(allocation: Allocation, { unlimited, attempts, intervalMs }: ReschedulePolicy): boolean {
  if (unlimited) return true;
  const endedMs = endedAtMs(allocation);
  // An attempt that a wrong clock has dated far ahead would otherwise count until then.
  const latestMs = Math.max(endedMs, allocation.modifyTimeMs) + intervalMs;
  const recent = eventsOf(allocation).filter(
    ({ rescheduleTimeMs }) => endedMs - rescheduleTimeMs < intervalMs && rescheduleTimeMs <= latestMs,
  );
  return recent.length < attempts;
}

/** Delay between the end of a failed allocation and its replacement. */
function rescheduleDelayMs(allocation: Allocation, policy: ReschedulePolicy): number {
  const [last, beforeLast] = eventsOf(allocation).toReversed();
  if (last === undefined) return policy.delayMs;
  // The last delay may be that of another policy, even 0.
  const delayMs = Math.max(policy.delayMs, grownDelayMs(policy, last.delayMs, beforeLast?.delayMs));
  if (policy.maxDelayMs === 0 || delayMs <= policy.maxDelayMs) return delayMs;
  // The allocation ran for longer than the maximum delay, so the backoff is reset.
  const ranMs = endedAtMs(allocation) - last.rescheduleTimeMs;
  return ranMs > policy.maxDelayMs ? policy.delayMs : policy.maxDelayMs;
}

function grownDelayMs(policy: ReschedulePolicy, lastMs: number, beforeLastMs: number | undefined): number {
  const { delayFunction, delayMs, maxDelayMs } = policy;
  if (delayFunction === 'exponential') return lastMs * 2;
  if (delayFunction !== 'fibonacci' || beforeLastMs === undefined) return delayMs;
  // The Fibonacci sequence has just been reset, so its second delay equals the first.
  return beforeLastMs === maxDelayMs && lastMs === delayMs ? lastMs : lastMs + beforeLastMs;
}

/** The reschedule tracker of a replacement. */
export function trackerOfReplacement(
  previous: Allocation,
  policy: ReschedulePolicy | undefined,
  nowMs: number,
): RescheduleTracker {
  const event: RescheduleEvent = {
    rescheduleTimeMs: nowMs,
    previousAllocId: previous.id,
    previousNodeId: previous.nodeId,
    delayMs: policy === undefined ? 0 : rescheduleDelayMs(previous, policy),
  };
  const past = eventsOf(previous);
  const kept =
    policy !== undefined && policy.attempts > 0
      ? past.filter(({ rescheduleTimeMs }) => Math.abs(nowMs - rescheduleTimeMs) <= policy.intervalMs)
      : past.slice(1 - KEPT_EVENTS);
  return { events: [...kept, event], lastReschedule: 'ok' };
}

const eventsOf = ({ rescheduleTracker }: Allocation): readonly RescheduleEvent[] => rescheduleTracker?.events ?? [];
