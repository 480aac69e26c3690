// Promises about the status of nodes, and the order and end of drains.
import type { Allocation, Node } from '@steppe/domain';
import { NODES } from '@steppe/state/internal';
import { PLUGIN } from '../csi/volume-uses.js';
import { allocationsOn, deadlineOf, hasEnded, isLive, jobIn, label, mustLeave, unknownSinceMs } from '../rows.js';
import { REJECTION_TRACKER } from '../server.js';
import { MINUTE } from '../time.js';
import { checkDrained, checkPace, checkPluginMark } from './drains.js';
import { expectThat, PLAN_AGE_MS, type View } from './ledger.js';
import { DRAINED } from './logs.js';
import { specOf } from './room.js';
import { checkStartedFirst } from './successors.js';

export function checkNodeChange(view: View, old: Node, node: Node): void {
  const { state, ledger, region } = view;
  const present = allocationsOn(state, node.id).filter((each) => !hasEnded(each));
  const isGivenUp = old.status !== node.status && (node.status === 'down' || node.status === 'disconnected');
  const { awaitedUntilMs = 0 } = region.nodes.get(node.id) ?? {};
  expectThat(!isGivenUp || region.nowMs >= awaitedUntilMs, 'a planned restart costs no allocation', node.id);
  if (old.status === 'ready' && node.status !== 'ready' && node.status !== 'initializing') {
    const { isConnected = false, connectionChangedAtMs = 0 } = region.nodes.get(node.id) ?? {};
    const sinceMs = region.nowMs - connectionChangedAtMs;
    expectThat(!isConnected || sinceMs < MINUTE, 'a connected node stays ready', node.id);
    const settled = present.filter((each) => isLive(each) && each.modifyIndex < state.index);
    const waits = settled.some(
      (each) => each.clientStatus !== 'unknown' && specOf(view, each).group.disconnect?.lostAfterMs,
    );
    const mayWait = present.some((each) => specOf(view, each).group.disconnect?.lostAfterMs);
    const hasJustEnded = allocationsOn(state, node.id).some((each) => each.modifyTimeMs > region.nowMs - PLAN_AGE_MS);
    expectThat(mayWait || hasJustEnded || node.status === 'down', 'a node without lost_after is down at once', node.id);
    expectThat(!waits || node.status === 'disconnected', 'a node with lost_after is disconnected first', node.id);
  }
  const hasReported = allocationsOn(state, node.id).some(
    ({ modifyIndex, allocModifyIndex, clientStatus }) =>
      modifyIndex > (node.lastMissedHeartbeatIndex ?? 0) &&
      (modifyIndex > allocModifyIndex || clientStatus !== 'unknown'),
  );
  const silent = present.find(
    (each) => isLive(each) && each.clientStatus === 'unknown' && each.modifyIndex < old.modifyIndex,
  );
  expectThat(
    ['ready', 'down'].includes(old.status) || node.status !== 'ready' || silent === undefined || hasReported,
    'a node is ready once it has reported its allocations',
    node.id,
  );
  const isReportNoted = old.lastAllocUpdateIndex !== node.lastAllocUpdateIndex;
  const isAwaited =
    (node.lastMissedHeartbeatIndex ?? 0) > 0 && (node.lastMissedHeartbeatIndex ?? 0) >= (old.lastAllocUpdateIndex ?? 0);
  expectThat(!isReportNoted || isAwaited, 'a report rewrites only a node that has been away', node.id);
  const waiting = present.find(
    (each) => isLive(each) && each.clientStatus === 'unknown' && windowEndMs(view, each) > region.nowMs + PLAN_AGE_MS,
  );
  expectThat(
    old.status === 'down' || node.status !== 'down' || waiting === undefined,
    'a node is down once its disconnect windows have ended',
    node.id,
  );
  if (old.drain !== undefined && node.drain === undefined && node.lastDrain?.status === 'complete')
    ledger.unlogged.set(`${DRAINED} ${node.id}`, region.nowMs);
  const isCommanded = ledger.step !== undefined && 'node' in ledger.step && ledger.step.node === node.id;
  if (isCommanded && ledger.step?.do !== 'configure') return;
  const isKeptOut = ledger.keptOut.has(node.id) && node.schedulingEligibility === 'ineligible';
  expectThat(
    isKeptOut || old.schedulingEligibility === node.schedulingEligibility,
    'a node keeps its eligibility',
    node.id,
  );
  if (old.drain !== undefined && node.drain === undefined) checkDrained(view, old);
}

/** A leader that tracks rejections keeps work from a node that has too many within its window. */
export function recordRejection({ region, ledger }: View, nodeId: string): void {
  if (!region.tracksRejections) return;
  const sinceMs = Math.max(region.electedAtMs - 1, region.nowMs - REJECTION_TRACKER.nodeWindowMs);
  const recent = [...(ledger.rejectionsMs.get(nodeId) ?? []).filter((atMs) => atMs > sinceMs), region.nowMs];
  const isTooMany = recent.length >= REJECTION_TRACKER.nodeThreshold;
  ledger.rejectionsMs.set(nodeId, isTooMany ? [] : recent);
  if (isTooMany) ledger.keptOut.set(nodeId, region.nowMs);
}

export function checkKeptOut({ state, region, ledger }: View): void {
  for (const [id, atMs] of ledger.keptOut) {
    const isDisturbed = Math.max(region.electedAtMs, region.failedWriteAtMs, ledger.enabledAtMs) >= atMs;
    const isEligible = state.get(NODES, id)?.schedulingEligibility === 'eligible';
    expectThat(isDisturbed || !isEligible, 'a node that keeps rejecting plans gets no work', id);
  }
  ledger.keptOut.clear();
}

/** Checks an allocation that has just been marked for migration. */
export function checkMark(view: View, marked: Allocation, before: View['state']): void {
  const { state, ledger, region } = view;
  if (ledger.step?.do === 'stop-allocation') return;
  const nodes = [before, state].flatMap((each) => each.get(NODES, marked.nodeId) ?? []);
  const draining = nodes.filter((node) => mustLeave(marked, node));
  expectThat(draining.length > 0, 'a drain moves only what must leave', label(marked));
  if (marked.jobId === PLUGIN) return checkPluginMark(view, draining.at(-1) as Node, before);
  if (draining.some((node) => deadlineOf(node) <= region.nowMs)) return;
  checkStartedFirst(view, marked, before);
  checkPace(view, marked, before);
  const type = jobIn(state, marked.jobId)?.type ?? marked.jobType;
  expectThat(type === 'service' || type === 'system', 'a drain lets batch work finish', label(marked));
  const other = allocationsOn(state, marked.nodeId).find(
    (each) => each.jobType !== 'system' && !hasEnded(each) && region.nowMs - each.createTimeMs > PLAN_AGE_MS,
  );
  expectThat(type !== 'system' || other === undefined, 'a drain stops system jobs last', label(marked));
}

/** When the disconnect window of an allocation ends, by the version of the job that it runs. */
export const windowEndMs = (view: View, allocation: Allocation): number =>
  unknownSinceMs(allocation) + (specOf(view, allocation).group.disconnect?.lostAfterMs || -Infinity);
