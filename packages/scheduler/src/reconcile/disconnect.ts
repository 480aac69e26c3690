import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import { isClientTerminal, isDrainForced, isServerTerminal } from '@steppe/domain/internal';
import { DESCRIPTIONS } from './descriptions.js';

/** Effect of a node's state on a live allocation. */
export type NodeVerdict =
  | 'stays'
  | 'migrates'
  /** A batch allocation still running at the drain deadline: it stops and is not replaced. */
  | 'gives up'
  | 'lost'
  /** The node has disconnected but may return: the allocation becomes unknown. */
  | 'disconnects'
  /** The allocation is already unknown, and its node may still return. */
  | 'unknown';

/** @param node - the allocation's node; `undefined` if it no longer exists */
export function nodeVerdict(
  allocation: Allocation,
  node: Node | undefined,
  group: TaskGroup | undefined,
  nowMs: number,
): NodeVerdict {
  if (allocation.desiredTransition?.migrate === true) {
    const drain = node?.status === 'down' ? undefined : node?.drain;
    const isOverdue = allocation.jobType === 'batch' && drain !== undefined && isDrainForced(drain, nowMs);
    return isOverdue ? 'gives up' : 'migrates';
  }
  if (node === undefined) return 'lost';
  const isUnknown = allocation.clientStatus === 'unknown';
  if (node.status !== 'down' && node.status !== 'disconnected') return isUnknown ? 'unknown' : 'stays';
  const disconnect = group?.disconnect;
  // Without a replacement, the allocation waits for its node indefinitely.
  if (disconnect?.replace === false) return isUnknown ? 'unknown' : 'disconnects';
  const lostAfterMs = disconnect?.lostAfterMs ?? 0;
  if (node.status === 'down' || lostAfterMs === 0) return 'lost';
  if (!isUnknown) return 'disconnects';
  return nowMs - unknownSinceMs(allocation) >= lostAfterMs ? 'lost' : 'unknown';
}

/** Whether a drain deadline stopped the allocation permanently: it is not replaced until its job changes. */
export const hasGivenUp = ({ desiredDescription, jobModifyIndex, jobType }: Allocation, job: Job): boolean =>
  jobType === 'batch' && desiredDescription === DESCRIPTIONS.tainted && jobModifyIndex === job.jobModifyIndex;

/** Marks an allocation as unknown because its node does not respond. */
export function unknownFrom(allocation: Allocation, nowMs: number): Allocation {
  return {
    ...allocation,
    clientStatus: 'unknown',
    desiredDescription: DESCRIPTIONS.unknown,
    allocStates: [...allocation.allocStates, { field: CLIENT_STATUS, value: 'unknown', timeMs: nowMs }],
  };
}

/** Time until a disconnected node has stopped the group (`stop_on_client_after`), in milliseconds; 0 if it never does. */
export function selfStopMs({ disconnect, shutdownDelayMs, tasks }: TaskGroup): number {
  const afterMs = disconnect?.stopOnClientAfterMs ?? 0;
  if (afterMs <= 0) return 0;
  const killMs = tasks.map((task) => (task.shutdownDelayMs ?? 0) + (task.killTimeoutMs ?? 0));
  return afterMs + (shutdownDelayMs ?? 0) + Math.max(0, ...killMs);
}

/** Whether the allocation has been stopped by the servers, but its node is gone. */
export function isLostWhileStopping(allocation: Allocation, node: Node | undefined): boolean {
  const isGone = node === undefined || node.status === 'down';
  return isGone && isServerTerminal(allocation) && !isClientTerminal(allocation);
}

/**
 * Chooses which of several live allocations with one name is kept when a disconnected node reconnects.
 * @param candidates - at least one
 */
export function survivorOf(candidates: readonly Allocation[], strategy: string, nowMs: number): Allocation {
  const [first, ...rest] = candidates.toSorted((a, b) => a.createIndex - b.createIndex || (a.id < b.id ? -1 : 1));
  if (first === undefined) throw new RangeError('no candidates');
  const better = strategy === 'keep_replacement' ? (): boolean => true : comparison(strategy, nowMs);
  return rest.reduce((best, each) => (better(each, best) ? each : best), first);
}

function comparison(strategy: string, nowMs: number): (candidate: Allocation, best: Allocation) => boolean {
  if (strategy === 'keep_original') return () => false;
  const value = strategy === 'longest_running' ? (each: Allocation) => nowMs - startedMs(each, nowMs) : bestScore;
  return (candidate, best) => value(candidate) > value(best);
}

const bestScore = ({ metrics, nodeId }: Allocation): number =>
  metrics?.scoreMetaData.find((score) => score.nodeId === nodeId)?.normScore ?? 0;

function startedMs({ taskStates }: Allocation, nowMs: number): number {
  const starts = Object.values(taskStates).map(({ startedAtMs }) => startedAtMs || nowMs);
  return Math.min(nowMs, ...starts);
}

const CLIENT_STATUS = 'ClientStatus';

/**
 * Whether an allocation on an unresponsive node may still return with it, because its group's disconnect window is
 * open.
 * @param group - the group in the allocation's version of the job
 */
export function hasOpenWindow(allocation: Allocation, group: TaskGroup | undefined, nowMs: number): boolean {
  const lostAfterMs = group?.disconnect?.lostAfterMs ?? 0;
  if (lostAfterMs === 0 || isServerTerminal(allocation) || isClientTerminal(allocation)) return false;
  return allocation.clientStatus !== 'unknown' || nowMs - unknownSinceMs(allocation) < lostAfterMs;
}

/** When an allocation last became unknown, in Unix milliseconds. */
export function unknownSinceMs({ allocStates, modifyTimeMs }: Allocation): number {
  const noted = allocStates.findLast(({ field, value }) => field === CLIENT_STATUS && value === 'unknown');
  return noted?.timeMs ?? modifyTimeMs;
}
