import type { Allocation } from '@steppe/api';
import { formatColumns } from '../format/columns.js';

type Preempted = Pick<Allocation, 'ID' | 'JobID' | 'JobType' | 'Namespace' | 'TaskGroup'>;

/** From this number on, allocations or jobs are counted instead of listed. */
const MANY = 10;

/** Lists the allocations that a plan would preempt. Long lists are summarized by job, or by job type. */
export function preemptionTable(allocs: readonly Preempted[]): string {
  if (allocs.length < MANY) {
    return formatColumns([
      ['Alloc ID', 'Job ID', 'Task Group'],
      ...allocs.map(({ ID, JobID, TaskGroup }) => [ID, JobID, TaskGroup]),
    ]);
  }
  const byJob = counted(allocs, ({ JobID, Namespace, JobType = '' }) => [JobID, Namespace, JobType]);
  if (byJob.length < MANY) return formatColumns([['Job ID', 'Namespace', 'Job Type', 'Preemptions'], ...byJob]);
  return formatColumns([['Job Type', 'Preemptions'], ...counted(allocs, ({ JobType = '' }) => [JobType])]);
}

/** Rows with the number of allocations for which `cellsOf` returns the same. */
function counted(
  allocs: readonly Preempted[],
  cellsOf: (alloc: Preempted) => readonly string[],
): readonly (readonly string[])[] {
  const rows = new Map<string, { readonly cells: readonly string[]; count: number }>();
  for (const alloc of allocs) {
    const cells = cellsOf(alloc);
    const key = cells.join('\0');
    const row = rows.get(key) ?? { cells, count: 0 };
    row.count += 1;
    rows.set(key, row);
  }
  return [...rows.values()].map(({ cells, count }) => [...cells, `${count}`]);
}
