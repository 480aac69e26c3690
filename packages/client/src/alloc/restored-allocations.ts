import type { Allocation, AssignedAllocation } from '@steppe/domain';
import { isServerTerminal, isTerminalAllocation } from '@steppe/domain';
import type { TaskRecord } from '../task/task-record.js';
import type { AllocRecord } from './alloc-record.js';
import type { AllocRunner } from './alloc-runner.js';
import { NEW_TASK } from '../task/task-phase.js';

type Runner = Pick<AllocRunner, 'assigned' | 'report' | 'isTerminal'>;

/** A stop request for an allocation that a restored state does not have. It is stored like one from the servers. */
export const asOrphan = ({ allocation, job }: AssignedAllocation): AssignedAllocation => ({
  allocation: { ...allocation, desiredStatus: 'stop', desiredDescription: 'alloc is not in the restored state' },
  job,
  identities: [],
});

/** Whether a restore has undone the stop of an allocation. Tasks that exited by themselves stay dead. */
export function isRevived({ assigned, report, isTerminal }: Runner, restored: Allocation): boolean {
  if (!isServerTerminal(assigned.allocation) || isTerminalAllocation(restored)) return false;
  if (!isTerminal) return true;
  const tasks = Object.values(report.taskStates);
  const wasKilled = tasks.some(({ events }) => events.some(({ type }) => type === 'Killing'));
  return report.clientStatus !== 'failed' && (wasKilled || tasks.every(({ startedAtMs }) => startedAtMs === 0));
}

/** The record of a revived allocation: its tasks start from scratch, and drivers must not adopt their previous runs. */
export function revivedRecord({ allocation, job, tasks }: Omit<AllocRecord, 'acknowledged'>): AllocRecord {
  const anew = ({ handle, before = {} }: TaskRecord): TaskRecord => ({ state: NEW_TASK, before: handle ?? before });
  const entries = Object.entries(tasks).map(([name, task]) => [name, anew(task)] as const);
  return { allocation, job, tasks: Object.fromEntries(entries), acknowledged: '' };
}

/** Whether two allocations are the same instance of a group, and so must not run at the same time. */
export const isSameInstance = (a: Allocation, b: Allocation): boolean =>
  a.namespace === b.namespace && a.name === b.name;
