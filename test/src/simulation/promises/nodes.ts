// Promises about the status of nodes, and the order and end of drains.
import type { Allocation, Node } from '@steppe/domain';
import { NODES } from '@steppe/state';
import { PLUGIN } from '../csi/volume-uses.js';
import { allocationsOn, hasEnded, isLive, jobIn, label } from '../rows.js';
import { MINUTE } from '../time.js';
import { expectThat, PLAN_AGE_MS, type View } from './ledger.js';
import { specOf } from './room.js';

/** When a drain stops everything that is left. */
export const deadlineOf = ({ drain }: Node): number =>
  drain === undefined || drain.deadlineMs === 0
    ? Infinity
    : (drain.updatedAtMs ?? drain.startedAtMs) + drain.deadlineMs;

export const mustLeave = ({ jobType }: Allocation, { drain }: Node): boolean =>
  drain !== undefined && !(drain.ignoreSystemJobs && jobType === 'system');

export function checkNodeChange(view: View, old: Node, node: Node): void {
  const { state, ledger, region } = view;
  const present = allocationsOn(state, node.id).filter((each) => !hasEnded(each));
  if (old.status === 'ready' && node.status !== 'ready' && node.status !== 'initializing') {
    const { isConnected = false, connectionChangedAtMs = 0 } = region.nodes.get(node.id) ?? {};
    const sinceMs = region.nowMs - connectionChangedAtMs;
    expectThat(!isConnected || sinceMs < MINUTE, 'a connected node stays ready', node.id);
    const settled = present.filter((each) => isLive(each) && each.modifyIndex < state.index);
    const waits = settled.some(
      (each) => each.clientStatus !== 'unknown' && specOf(view, each).group.disconnect?.lostAfterMs,
    );
    expectThat(!waits || node.status === 'disconnected', 'a node with lost_after is disconnected first', node.id);
  }
  const isCommanded = ledger.step !== undefined && 'node' in ledger.step && ledger.step.node === node.id;
  if (isCommanded && ledger.step?.do !== 'configure') return;
  expectThat(old.schedulingEligibility === node.schedulingEligibility, 'a node keeps its eligibility', node.id);
  if (old.drain === undefined || node.drain !== undefined) return;
  const left = present.find((each) => mustLeave(each, old));
  expectThat(left === undefined, 'a drain is complete once every task has ended', left ? label(left) : '');
}

/** Checks an allocation that has just been marked for migration. */
export function checkMark(view: View, marked: Allocation, before: View['state']): void {
  const { state, ledger, region } = view;
  if (ledger.step?.do === 'stop-allocation') return;
  const nodes = [before, state].flatMap((each) => each.get(NODES, marked.nodeId) ?? []);
  const draining = nodes.filter((node) => mustLeave(marked, node));
  expectThat(draining.length > 0, 'a drain moves only what must leave', label(marked));
  if (draining.some((node) => deadlineOf(node) <= region.nowMs) || marked.jobId === PLUGIN) return;
  const type = jobIn(state, marked.jobId)?.type ?? marked.jobType;
  expectThat(type === 'service' || type === 'system', 'a drain lets batch work finish', label(marked));
  const other = allocationsOn(state, marked.nodeId).find(
    (each) => each.jobType !== 'system' && !hasEnded(each) && region.nowMs - each.createTimeMs > PLAN_AGE_MS,
  );
  expectThat(type !== 'system' || other === undefined, 'a drain stops system jobs last', label(marked));
}
