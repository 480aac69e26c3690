// A failed or disconnected allocation is replaced when its `reschedule` block says so.
import { isDeepStrictEqual } from 'node:util';
import type { Allocation, Job } from '@steppe/domain';
import type { ReschedulePolicy } from '@steppe/domain/internal';
import { ALLOCATIONS } from '@steppe/state/internal';
import { isOnEveryNode } from '../job-file.js';
import { deploymentOf, groupIn, isActive, isCanary, jobIn, label, unknownSinceMs } from '../rows.js';
import { HOUR, SECOND } from '../time.js';
import { expectThat } from './ledger.js';
import type { Decision } from './plans.js';

const OF_SYSTEM_JOBS: ReschedulePolicy = {
  unlimited: true,
  attempts: 0,
  intervalMs: 0,
  delayMs: 30 * SECOND,
  delayFunction: 'exponential',
  maxDelayMs: HOUR,
};

const policyOf = (job: Job, { taskGroup }: Allocation): ReschedulePolicy | undefined =>
  job.type === 'system'
    ? OF_SYSTEM_JOBS
    : job.type === 'sysbatch'
      ? undefined
      : groupIn(job, taskGroup)?.reschedulePolicy;

const endOf = (allocation: Allocation, nowMs: number): number =>
  allocation.clientStatus === 'failed'
    ? (allocation.taskStates['main']?.finishedAtMs ?? 0)
    : Math.min(nowMs, unknownSinceMs(allocation));

/** The delay after which it is replaced; `Infinity` if it has no attempt left. */
function delayOf(allocation: Allocation, policy: ReschedulePolicy | undefined, nowMs: number): number {
  if (policy === undefined) return Infinity;
  const { unlimited, attempts, intervalMs, delayMs, delayFunction, maxDelayMs } = policy;
  const endMs = endOf(allocation, nowMs);
  const events = allocation.rescheduleTracker?.events ?? [];
  const used = events.filter(({ rescheduleTimeMs }) => rescheduleTimeMs > endMs - intervalMs).length;
  if (!unlimited && used >= attempts) return Infinity;
  const [last, before] = events.toReversed();
  if (last === undefined || delayFunction === 'constant') return delayMs;
  const isFresh = before === undefined || (before.delayMs === maxDelayMs && last.delayMs === delayMs);
  const grownMs = delayFunction === 'exponential' ? 2 * last.delayMs : isFresh ? 0 : last.delayMs + before.delayMs;
  if (grownMs <= maxDelayMs) return Math.max(delayMs, grownMs);
  return endMs - last.rescheduleTimeMs > maxDelayMs ? delayMs : maxDelayMs;
}

/** When a failed or unknown allocation is to be replaced. */
export const dueAtMs = (job: Job, allocation: Allocation, nowMs: number): number =>
  endOf(allocation, nowMs) + delayOf(allocation, policyOf(job, allocation), nowMs);

export function checkReschedule(decision: Decision, placed: Allocation): void {
  const { state, region, stops, plan, ledger } = decision;
  const previous = state.get(ALLOCATIONS, placed.previousAllocation);
  const job = jobIn(state, placed.jobId) as Job;
  if (previous === undefined) return;
  checkHistory(decision, placed, previous);
  checkVerdict(decision, job, previous);
  const { disconnect, shutdownDelayMs, tasks } = groupIn(job, placed.taskGroup) ?? {};
  const isCurrent = previous.jobModifyIndex === job.jobModifyIndex;
  if (
    previous.clientStatus === 'lost' &&
    previous.desiredStatus !== 'run' &&
    disconnect?.stopOnClientAfterMs &&
    isCurrent
  ) {
    const stopMs = disconnect.stopOnClientAfterMs + (shutdownDelayMs ?? 0) + (tasks?.[0]?.killTimeoutMs ?? 0);
    const waitedMs = region.nowMs - (ledger.stoppedAtMs.get(previous.id) ?? 0);
    expectThat(waitedMs >= stopMs - 5 * SECOND, 'a replacement waits for stop_on_client_after', label(placed));
  }
  const isCutOff = stops.get(previous.id)?.includes('is lost') === true && previous.desiredStatus === 'run';
  expectThat(
    !isCutOff || !disconnect?.stopOnClientAfterMs,
    'a replacement waits for stop_on_client_after',
    label(placed),
  );
  const events = placed.rescheduleTracker?.events ?? [];
  const past = previous.rescheduleTracker?.events ?? [];
  const isLeaving = stops.has(previous.id) && previous.clientStatus !== 'failed';
  if (previous.desiredStatus !== 'run' || isLeaving || ['complete', 'lost'].includes(previous.clientStatus)) {
    const isFree = isOnEveryNode(job) || events.every(({ previousAllocId }) => previousAllocId !== previous.id);
    return expectThat(isFree, 'only a failure uses a reschedule attempt', label(placed));
  }
  if (
    previous.jobModifyIndex !== placed.jobModifyIndex ||
    previous.desiredTransition?.forceReschedule ||
    isCanary(previous)
  )
    return;
  if (job.type === 'system' && ledger.requested.has(plan.evalId)) return;
  const dueMs = dueAtMs(job, previous, region.nowMs);
  // A delay that has begun, at a disconnect or under the policy of an earlier version, keeps its end.
  const hasWaited =
    previous.clientStatus === 'failed' &&
    (previous.desiredDescription.includes('disconnected') || (!isCurrent && previous.followupEvalId !== ''));
  const detail = `${label(placed)} is ${(dueMs - region.nowMs) / SECOND} s early`;
  expectThat(
    hasWaited || region.nowMs >= dueMs - (previous.followupEvalId === '' ? SECOND : 5 * SECOND),
    'rescheduling keeps its delays and attempts',
    detail,
  );
  const { intervalMs = 0, attempts = 0 } = policyOf(job, previous) ?? {};
  const needed =
    attempts > 0 ? past.filter((each) => region.nowMs - each.rescheduleTimeMs < intervalMs) : past.slice(-2);
  const isRecorded =
    events.length <= (attempts > 0 ? needed.length + 2 : 5) &&
    events.at(-1)?.delayMs === dueMs - endOf(previous, region.nowMs) &&
    events.at(-1)?.previousNodeId === previous.nodeId &&
    needed.every(({ previousAllocId }) => events.some((each) => each.previousAllocId === previousAllocId));
  expectThat(isRecorded, 'a replacement records its attempts', `${label(placed)} ${JSON.stringify(events)}`);
}

/** Attempts follow an allocation that moves. A new version starts without any. */
function checkHistory({ stops }: Decision, placed: Allocation, previous: Allocation): void {
  const { rescheduleTracker: tracker } = placed;
  const reason = stops.get(previous.id) ?? '';
  const isRight = isOnEveryNode({ type: placed.jobType })
    ? tracker === undefined || previous.jobModifyIndex === placed.jobModifyIndex
    : (!reason.includes('being updated') || tracker === undefined) &&
      (!reason.includes('being migrated') || isDeepStrictEqual(tracker, previous.rescheduleTracker));
  expectThat(isRight, 'a replacement records its attempts', `${label(placed)} after ${label(previous)}`);
}

/** The deployment decides first whether an allocation that has never been healthy gets a second chance. */
function checkVerdict({ state, stops }: Decision, job: Job, previous: Allocation): void {
  const deployment = deploymentOf(state, job);
  const { deploymentId, deploymentStatus, desiredTransition } = previous;
  if (job.type !== 'service' || deployment?.id !== deploymentId || deployment.status === 'successful') return;
  if (deploymentStatus?.healthy !== false || !stops.get(previous.id)?.includes('rescheduled')) return;
  expectThat(
    desiredTransition?.forceReschedule === true || (isActive(deployment) && desiredTransition?.reschedule === true),
    'an unhealthy allocation waits for the verdict of its deployment',
    label(previous),
  );
}
