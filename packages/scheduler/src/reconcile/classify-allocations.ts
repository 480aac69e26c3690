import type { Allocation } from '@steppe/domain';
import { isClientTerminal, isServerTerminal } from '@steppe/domain/internal';
import { DESCRIPTIONS } from './descriptions.js';
import { hasGivenUp, hasOpenWindow, isLostWhileStopping, nodeVerdict, selfStopMs, unknownFrom } from './disconnect.js';
import { failureDecision } from './failed-allocations.js';
import { endOf, type GroupInput, type Stop, type StoppedAllocation } from './reconciliation.js';
import { isDisplaced } from './replacement-history.js';
import { rescheduleDecision, type RescheduleDecision } from './reschedule.js';

/** Why an allocation vacates its slot. */
type LeavingReason = 'migrates' | 'is lost' | 'is away' | 'has failed';

/** An allocation that vacates its slot, and may need a replacement. */
export interface Leaving {
  readonly allocation: Allocation;
  readonly reason: LeavingReason;
}

/** A group's allocations, classified by what happens to each regardless of the others. */
export interface ClassifiedAllocations {
  /** Allocations that keep their slot: running, complete, or failed or unknown and not rescheduled yet. */
  readonly kept: readonly Allocation[];
  /**
   * Stopped allocations whose slot stays empty: batch allocations stopped by a drain deadline, and lost ones whose
   * `stop_on_client_after` has not passed.
   */
  readonly reserved: readonly Allocation[];
  readonly leaving: readonly Leaving[];
  /** Allocations on disconnected nodes, replaced until the nodes return; `note` is the update for a new disconnect. */
  readonly away: readonly { readonly allocation: Allocation; readonly note: Allocation | undefined }[];
  /** Failed allocations that are kept until their replacement is due, in Unix milliseconds. */
  readonly delayed: readonly { readonly allocation: Allocation; readonly dueMs: number }[];
  readonly stops: readonly StoppedAllocation[];
  /** Allocations with attribute updates that need no action from their node. */
  readonly notes: readonly Allocation[];
}

type Classification = {
  -readonly [K in keyof ClassifiedAllocations]: ClassifiedAllocations[K] extends readonly (infer T)[] ? T[] : never;
};

/** @param allocations - some or all allocations of the group */
export function classifyAllocations(allocations: readonly Allocation[], input: GroupInput): ClassifiedAllocations {
  const sorted: Classification = {
    kept: [],
    reserved: [],
    leaving: [],
    away: [],
    delayed: [],
    stops: [],
    notes: [],
  };
  for (const allocation of allocations) {
    if (isServerTerminal(allocation)) classifyStopped(allocation, input, sorted);
    else if (isClientTerminal(allocation)) classifyTerminal(allocation, input, sorted);
    else classifyLive(allocation, input, sorted);
  }
  return sorted;
}

function classifyTerminal(allocation: Allocation, input: GroupInput, sorted: Classification): void {
  const { job } = input;
  const isBatch = job.type === 'batch';
  // A new version of a batch job runs from the start.
  if (isBatch && allocation.jobModifyIndex < job.jobModifyIndex) return;
  if (allocation.clientStatus === 'complete') {
    if (isBatch) sorted.kept.push(allocation);
    return;
  }
  if (allocation.clientStatus === 'lost') return;
  if (input.history.isReplaced(allocation)) {
    // It failed while it was disconnected, and must not get its slot back when the replacement ends.
    sorted.stops.push({ allocation, stop: { desiredDescription: DESCRIPTIONS.reconnected } });
    return;
  }
  const decision = failureDecision({ ...allocation, nextAllocation: '' }, input);
  if (decision.kind === 'now') {
    sorted.leaving.push({ allocation, reason: 'has failed' });
    return;
  }
  sorted.kept.push(allocation);
  if (decision.kind === 'later') sorted.delayed.push({ allocation, dueMs: decision.dueMs });
}

function classifyStopped(allocation: Allocation, input: GroupInput, sorted: Classification): void {
  const { job, group, node, nowMs, evalId, evaluation } = input;
  const { clientStatus, nextAllocation, followupEvalId } = allocation;
  // Its node may never have learned of the stop.
  const mayStillRun = isLostWhileStopping(allocation, node(allocation.nodeId)) && selfStopMs(group) > 0;
  if (mayStillRun && isDisplaced(allocation) && nextAllocation === '')
    return classifyStopping(allocation, 'is lost', input, sorted);
  const isPending = clientStatus === 'lost' && nextAllocation === '' && followupEvalId !== evalId;
  const followUp = isPending ? evaluation(followupEvalId) : undefined;
  const isStopping = followUp?.triggeredBy === 'alloc-failure' && followUp.waitUntilMs > nowMs;
  if (isStopping || hasGivenUp(allocation, job)) sorted.reserved.push(allocation);
}

function classifyLive(allocation: Allocation, input: GroupInput, sorted: Classification): void {
  const { group, node, nowMs } = input;
  const home = node(allocation.nodeId);
  switch (nodeVerdict(allocation, home, group, nowMs)) {
    case 'stays':
      return classifyPresent(allocation, input, sorted);
    case 'gives up':
      // Its work has moved on during a disconnect, so the slot belongs to the replacement.
      if (input.history.isReplaced(allocation)) return classifyStopping(allocation, 'migrates', input, sorted);
      sorted.stops.push({ allocation, stop: endOf(allocation, node, DESCRIPTIONS.tainted) });
      if (allocation.jobModifyIndex === input.job.jobModifyIndex) sorted.reserved.push(allocation);
      return;
    case 'migrates': {
      // A disconnected node does not learn of the stop, so the replacement would be a second copy.
      const isCutOff = home?.status === 'disconnected' && isWaitedFor(allocation, input);
      if (isCutOff) return classifyDisconnected(allocation, input, sorted);
      return classifyStopping(allocation, 'migrates', input, sorted);
    }
    case 'lost':
      return classifyStopping(allocation, 'is lost', input, sorted);
    case 'disconnects':
    case 'unknown':
      return classifyDisconnected(allocation, input, sorted);
  }
}

function classifyPresent(allocation: Allocation, { node }: GroupInput, sorted: Classification): void {
  if (allocation.followupEvalId === '' || node(allocation.nodeId)?.status !== 'ready') {
    sorted.kept.push(allocation);
    return;
  }
  // The follow-up of a past disconnect would be mistaken for that of the next failure.
  const reconnected = { ...allocation, followupEvalId: '', desiredDescription: '' };
  sorted.kept.push(reconnected);
  sorted.notes.push(reconnected);
}

function classifyStopping(
  allocation: Allocation,
  reason: LeavingReason,
  input: GroupInput,
  sorted: Classification,
): void {
  const { group, node, nowMs, followUps, history } = input;
  const stop: Stop =
    reason === 'migrates'
      ? endOf(allocation, node, DESCRIPTIONS.migrating)
      : { desiredDescription: DESCRIPTIONS.lost, clientStatus: 'lost' };
  const isReplaced = history.isReplaced(allocation);
  const waitMs = stop.clientStatus === 'lost' && !isReplaced ? selfStopMs(group) : 0;
  if (waitMs > 0) {
    sorted.stops.push({ allocation, stop: { ...stop, followupEvalId: followUps.selfStop(nowMs + waitMs) } });
    sorted.reserved.push(allocation);
    return;
  }
  sorted.stops.push({ allocation, stop });
  if (!isReplaced) sorted.leaving.push({ allocation, reason });
}

/** Classifies an allocation that is or becomes unknown. It keeps its slot until its reschedule policy replaces it. */
function classifyDisconnected(before: Allocation, input: GroupInput, sorted: Classification): void {
  const { node, followUps, evaluation, history } = input;
  const unknown = asUnknown(before, input);
  const allocation = unknown === before ? before : { ...unknown, followupEvalId: windowFollowUp(input) };
  const decision = disconnectDecision(unknown, input);
  const isReplaced = history.isReplaced(before);
  if (isReplaced || decision.kind === 'now') {
    sorted.away.push({ allocation, note: allocation === before ? undefined : allocation });
    if (!isReplaced) sorted.leaving.push({ allocation, reason: 'is away' });
    return;
  }
  const needsFollowUp =
    decision.kind === 'later' &&
    node(before.nodeId)?.status === 'disconnected' &&
    evaluation(unknown.followupEvalId)?.triggeredBy !== 'alloc-reschedule';
  const kept = needsFollowUp ? { ...allocation, followupEvalId: followUps.reschedule(decision.dueMs) } : allocation;
  sorted.kept.push(kept);
  if (kept !== before) sorted.notes.push(kept);
}

const asUnknown = (allocation: Allocation, { nowMs }: GroupInput): Allocation =>
  allocation.clientStatus === 'unknown' ? allocation : { ...unknownFrom(allocation, nowMs), followupEvalId: '' };

const disconnectDecision = (unknown: Allocation, input: GroupInput): RescheduleDecision =>
  input.group.disconnect?.replace === false
    ? { kind: 'never' }
    : rescheduleDecision({ ...unknown, nextAllocation: '' }, input.group.reschedulePolicy, input);

/** Whether the group waits for the allocation's disconnected node, and allows no replacement meanwhile. */
function isWaitedFor(allocation: Allocation, input: GroupInput): boolean {
  const { group, nowMs, history } = input;
  const mayReturn = group.disconnect?.replace === false || hasOpenWindow(allocation, group, nowMs);
  if (!mayReturn || history.isReplaced(allocation)) return false;
  return disconnectDecision(asUnknown(allocation, input), input).kind === 'never';
}

/** Schedules the expiry of a disconnect window that opens now. @returns id of the follow-up; empty if it never ends */
function windowFollowUp({ group, nowMs, followUps }: GroupInput): string {
  const { lostAfterMs = 0, replace } = group.disconnect ?? {};
  return replace === false || lostAfterMs === 0 ? '' : followUps.disconnect(nowMs + lostAfterMs);
}
