// Allocations that restart for a changed secret take turns.
import type { Allocation } from '@steppe/domain';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, RESTART_SLOTS } from '@steppe/state/internal';
import type { QueuedReply } from '../network.js';
import { allocationsOf, isLive, jobIn, label } from '../rows.js';
import { MINUTE, SECOND } from '../time.js';
import { expectThat, hasJustChanged, LULL_MS, PLAN_AGE_MS, slotKey, Violation, type View } from './ledger.js';
import { specOf } from './room.js';

export function checkRestarts({ region, state }: View): void {
  const restarting = region.runningTasks.filter(({ restart, allocation }) => {
    const stored = state.get(ALLOCATIONS, allocation.id);
    return restart === 'restarting' && stored !== undefined && isLive(stored);
  });
  for (const { group, allocation } of restarting) {
    // A reconnected allocation and its replacement count as one.
    const together = new Set(restarting.flatMap((other) => (other.group === group ? slotKey(other.allocation) : [])));
    const limit = group.update?.maxParallel || Infinity;
    if (together.size > limit && jobIn(state, allocation.jobId)?.jobModifyIndex === allocation.jobModifyIndex) {
      throw new Violation('restarts respect max_parallel', label(allocation));
    }
  }
}

const LEASE_MS = 30 * SECOND;
/** An allocation that is this late with its request may have lost its place in the queue. */
const POLL_MS = 2.5 * SECOND;
const MIN_RETRY_MS = 500;
const MAX_RETRY_MS = 15 * SECOND;

/** A failed allocation keeps its slot until a replacement is healthy, so that a bad secret does not spread. */
function awaitsReplacement(state: StateSnapshot, failed: Allocation): boolean {
  const next = state.get(ALLOCATIONS, failed.nextAllocation);
  return (
    next === undefined ||
    (!(next.clientStatus === 'running' && next.deploymentStatus?.healthy === true) && awaitsReplacement(state, next))
  );
}

/** Checks a restart slot that has been granted or freed. */
export function checkSlot(view: View, id: string, before: StateSnapshot): void {
  const { state, region, ledger } = view;
  checkRestarts(view);
  const [old, allocation] = [before.get(RESTART_SLOTS, id), before.get(ALLOCATIONS, id)];
  if (allocation === undefined) return;
  const task = region.nodes.get(allocation.nodeId)?.tasks.get(id);
  if (old === undefined) {
    const holders = [...state.find(RESTART_SLOTS, 'group', state.get(RESTART_SLOTS, id)?.group ?? '')].flatMap(
      ({ allocId }) => state.get(ALLOCATIONS, allocId) ?? [],
    );
    const [taken, maxParallel] = [
      holders.length,
      Math.max(...holders.map((each) => specOf(view, each).group.update?.maxParallel ?? 0)),
    ];
    checkTurn(view, allocation, maxParallel);
    const isWanted = isLive(allocation) || region.nowMs - allocation.modifyTimeMs < SECOND;
    expectThat(isWanted, 'a stopped allocation gets no restart slot', label(allocation));
    return expectThat(
      taken <= maxParallel && (task?.restart !== undefined || task?.hasEnded === true),
      'restarts respect max_parallel',
      `${label(allocation)} has slot ${taken}`,
    );
  }
  const isExpired = region.nowMs - (ledger.createdAtMs.get(id) ?? 0) >= LEASE_MS - PLAN_AGE_MS || !isLive(allocation);
  const isOver =
    task?.hasRestarted === true ||
    region.nowMs >= old.deadlineAtMs ||
    (allocation.clientStatus === 'failed' ? !awaitsReplacement(before, allocation) : isExpired);
  expectThat(isOver, 'a restart slot is kept while it is needed', label(allocation));
  const grantedAtMs = ledger.createdAtMs.get(id) ?? 0;
  const { connectionChangedAtMs = Infinity } = region.nodes.get(allocation.nodeId) ?? {};
  const isCalm =
    allocation.clientStatus !== 'failed' && Math.max(region.electedAtMs, region.failedWriteAtMs + MINUTE) < grantedAtMs;
  const maxMs =
    connectionChangedAtMs < grantedAtMs && task?.hasEnded === false ? LEASE_MS - PLAN_AGE_MS : LEASE_MS + PLAN_AGE_MS;
  expectThat(
    !isCalm || task?.status === 'failed' || region.nowMs - grantedAtMs < maxMs,
    'a restart slot is freed',
    label(allocation),
  );
}

/** The allocations of its group that have asked earlier, and still ask. */
function askersBefore({ state, region, ledger }: View, allocation: Allocation): readonly Allocation[] {
  const nowMs = region.time.polling.monotonic();
  const { turn = Infinity } = ledger.firstRequests.get(allocation.id) ?? {};
  return allocationsOf(state, allocation.jobId, allocation.taskGroup).filter((each) => {
    const first = ledger.firstRequests.get(each.id);
    return (
      isLive(each) &&
      state.get(RESTART_SLOTS, each.id) === undefined &&
      first !== undefined &&
      first.turn < turn &&
      first.atMs < region.nowMs - POLL_MS &&
      first.atMs > Math.max(region.electedAtMs, region.failedWriteAtMs + MINUTE) &&
      nowMs - (ledger.queuedAtMs.get(each.id) ?? 0) < POLL_MS
    );
  });
}

function checkTurn(view: View, granted: Allocation, maxParallel: number): void {
  const ahead = askersBefore(view, granted);
  view.ledger.firstRequests.delete(granted.id);
  expectThat(ahead.length < maxParallel, 'restarts come in their order', label(granted));
}

/** Those far back in the queue ask more rarely, and each learns who holds it up. */
function checkReply(view: View, allocation: Allocation, { retryMs, holder }: QueuedReply): void {
  const { state, region } = view;
  const rounds = Math.floor(
    askersBefore(view, allocation).length / (specOf(view, allocation).group.update?.maxParallel || 1),
  );
  const held = holder && state.get(ALLOCATIONS, holder.allocId);
  const isNamed =
    held === undefined ||
    region.nowMs - held.modifyTimeMs < SECOND ||
    holder?.hasFailed === (held.clientStatus === 'failed');
  const isPaced =
    retryMs >= Math.min(MIN_RETRY_MS * (1 + rounds), MAX_RETRY_MS) || hasJustChanged(view, allocation.jobId);
  expectThat(
    isNamed && isPaced && retryMs <= MAX_RETRY_MS,
    'the answer to a waiting restart is true',
    `${label(allocation)} in ${retryMs} ms`,
  );
}

/** An allocation waits only while the slots are taken, or others have asked before it. */
export function checkQueued(view: View, id: string, reply: QueuedReply): void {
  const { state, region, ledger } = view;
  const allocation = state.get(ALLOCATIONS, id);
  const nowMs = region.time.polling.monotonic();
  const isAsking = nowMs - (ledger.queuedAtMs.get(id) ?? -Infinity) < POLL_MS && ledger.firstRequests.has(id);
  if (!isAsking) ledger.firstRequests.set(id, { atMs: region.nowMs, turn: reply.turn });
  ledger.queuedAtMs.set(id, nowMs + reply.retryMs);
  if (allocation === undefined || !isLive(allocation)) return;
  checkReply(view, allocation, reply);
  const isAhead = (other: Allocation): boolean =>
    other !== allocation &&
    (state.get(RESTART_SLOTS, other.id) !== undefined ||
      region.nodes.get(other.nodeId)?.tasks.get(other.id)?.restart !== undefined ||
      nowMs - (ledger.queuedAtMs.get(other.id) ?? -Infinity) < PLAN_AGE_MS);
  const ahead = allocationsOf(state, allocation.jobId, allocation.taskGroup).filter(isAhead);
  const isFull = ahead.length >= (specOf(view, allocation).group.update?.maxParallel ?? 0);
  expectThat(
    isFull || hasJustChanged(view, allocation.jobId) || region.nowMs - ledger.forcedGcAtMs < PLAN_AGE_MS,
    'every restart gets its turn',
    label(allocation),
  );
}

export function checkSlotsFreed({ state, region }: View): void {
  // Leases and queues stand still while polling is suspended.
  if (region.time.idleMs > 1.5 * LULL_MS) return;
  for (const { allocId } of state.rows(RESTART_SLOTS)) {
    const allocation = state.get(ALLOCATIONS, allocId);
    const isNeeded =
      allocation !== undefined &&
      (allocation.clientStatus === 'failed' ? awaitsReplacement(state, allocation) : isLive(allocation));
    expectThat(isNeeded, 'a restart slot is freed', allocId);
  }
}

/** A group waits while an allocation that has failed in its turn has no running replacement. */
export function isHalted(state: StateSnapshot, { jobId, taskGroup }: Allocation): boolean {
  const isDown = (each: Allocation): boolean => {
    const next = state.get(ALLOCATIONS, each.nextAllocation);
    return next === undefined ? each.clientStatus !== 'running' : isDown(next);
  };
  return allocationsOf(state, jobId, taskGroup).some(
    (each) => state.get(RESTART_SLOTS, each.id) !== undefined && each.clientStatus === 'failed' && isDown(each),
  );
}
