import { isActiveDeployment, isTerminalAllocation, slotHoldMs } from '@steppe/domain/internal';
import { EVALUATIONS, type RowIndexes, type StateReader, type Table } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, NODES, RESTART_SLOTS, VARIABLES } from '@steppe/state/internal';
import { jobOfAllocation } from '../scheduling/job-rows.js';

/** How far a wait that began at this time has to move; 0 if it is in order. */
export type Shift = (sinceMs: number) => number;

/** The running waits of one table. */
export interface StoredWait<Row extends RowIndexes> {
  readonly table: Table<Row>;
  /** An index whose value is `true` for all rows that can have one; default none. */
  readonly index?: string;
  /** The row with its waits moved; `undefined` if none moves. */
  readonly moved: (row: Row, shift: Shift, reader: StateReader) => Row | undefined;
}

/** Assumed for the lock delays of earlier releases. */
const LONG_DELAY_MS = 86_400_000;

/** Visits every kind of stored wait in turn. Evaluations come last, because they act on the others. */
export async function visitStoredWaits(
  visit: <Row extends RowIndexes>(wait: StoredWait<Row>) => Promise<void>,
): Promise<void> {
  await visit({
    table: NODES,
    index: 'draining',
    moved: (node, shift) => {
      const { drain } = node;
      if (drain === undefined) return undefined;
      const sinceMs = drain.updatedAtMs ?? drain.startedAtMs;
      const byMs = shift(sinceMs);
      return byMs === 0 ? undefined : { ...node, drain: { ...drain, updatedAtMs: sinceMs + byMs } };
    },
  });
  await visit({
    table: DEPLOYMENTS,
    moved: (deployment, shift) => {
      if (!isActiveDeployment(deployment)) return undefined;
      const groups = Object.entries(deployment.taskGroups).flatMap(([name, group]) => {
        const { requireProgressByMs: endMs, progressDeadlineMs } = group;
        const byMs = endMs && shift(endMs - progressDeadlineMs);
        return byMs === 0 ? [] : [[name, { ...group, requireProgressByMs: endMs + byMs }] as const];
      });
      const taskGroups = { ...deployment.taskGroups, ...Object.fromEntries(groups) };
      return groups.length === 0 ? undefined : { ...deployment, taskGroups };
    },
  });
  await visit({
    table: ALLOCATIONS,
    moved: (allocation, shift) => {
      const { clientStatus, allocStates } = allocation;
      if (clientStatus !== 'unknown' || isTerminalAllocation(allocation)) return undefined;
      const last = allocStates.findLast(({ value }) => value === 'unknown');
      const byMs = last === undefined ? 0 : shift(last.timeMs);
      const states = allocStates.map((each) => (each === last ? { ...each, timeMs: each.timeMs + byMs } : each));
      return byMs === 0 ? undefined : { ...allocation, allocStates: states };
    },
  });
  await visit({
    table: RESTART_SLOTS,
    moved: (slot, shift, reader) => {
      const holder = reader.get(ALLOCATIONS, slot.allocId);
      const group = holder && jobOfAllocation(reader, holder)?.taskGroups.find(({ name }) => name === holder.taskGroup);
      const byMs = group === undefined ? 0 : shift(slot.deadlineAtMs - slotHoldMs(group));
      return byMs === 0 ? undefined : { ...slot, deadlineAtMs: slot.deadlineAtMs + byMs };
    },
  });
  await visit({
    table: VARIABLES,
    moved: (variable, shift) => {
      const { delayedUntilMs, delayMs = LONG_DELAY_MS } = variable;
      const byMs = delayedUntilMs && shift(delayedUntilMs - delayMs);
      return byMs === 0 ? undefined : { ...variable, delayedUntilMs: delayedUntilMs + byMs };
    },
  });
  await visit({
    table: EVALUATIONS,
    index: 'open',
    moved: (evaluation, shift) => {
      const { status, createTimeMs, modifyTimeMs, waitUntilMs } = evaluation;
      const byMs = status === 'pending' && waitUntilMs > 0 ? shift(createTimeMs) : 0;
      if (byMs === 0) return undefined;
      const times = { createTimeMs: createTimeMs + byMs, modifyTimeMs: modifyTimeMs + byMs };
      return { ...evaluation, ...times, waitUntilMs: waitUntilMs + byMs };
    },
  });
}
