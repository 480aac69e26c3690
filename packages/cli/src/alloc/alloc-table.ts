import type { Allocation, AllocationListStub, PreemptedAlloc } from '@steppe/api';
import { displayId } from '../format/cells.js';
import { formatColumns } from '../format/columns.js';
import { formatAge, formatTime } from '../format/time.js';

type AllocRow = Allocation | AllocationListStub | PreemptedAlloc;

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly nowMs: number;
  /** Owner of the allocations, whose ID a verbose table leaves out. Default: a job. */
  readonly of?: 'job' | 'node' | 'evaluation';
  /** Whether the allocations belong to several jobs, which the table names. */
  readonly withJobs?: boolean;
}

/** A table of allocations, newest first. */
export function allocTable(
  allocs: readonly AllocRow[],
  { isVerbose, nowMs, of = 'job', withJobs = false }: DisplayOptions,
): string {
  if (allocs.length === 0) return 'No allocations placed';
  const time = (moment: number | undefined): string =>
    isVerbose && of !== 'evaluation' ? formatTime(moment) : formatAge(moment, nowMs);
  const columns: readonly (readonly [title: string, cell: (alloc: AllocRow) => string])[] = [
    ['ID', ({ ID }) => displayId(ID, isVerbose)],
    ...(isVerbose && of !== 'evaluation' ? [['Eval ID', ({ EvalID }: AllocRow) => EvalID] as const] : []),
    ...(withJobs ? [['Job ID', ({ JobID }: AllocRow) => JobID] as const] : []),
    ['Node ID', ({ NodeID }) => displayId(NodeID, isVerbose)],
    ...(isVerbose && of === 'job' ? [['Node Name', ({ NodeName = '' }: AllocRow) => NodeName] as const] : []),
    ['Task Group', ({ TaskGroup }) => TaskGroup],
    ['Version', ({ JobVersion = 0 }) => `${JobVersion}`],
    ['Desired', ({ DesiredStatus }) => DesiredStatus],
    ['Status', ({ ClientStatus }) => ClientStatus],
    ['Created', ({ CreateTime }) => time(CreateTime)],
    ['Modified', ({ ModifyTime }) => time(ModifyTime)],
  ];
  const newestFirst = allocs.toSorted((a, b) => (b.CreateIndex ?? 0) - (a.CreateIndex ?? 0));
  return formatColumns([
    columns.map(([title]) => title),
    ...newestFirst.map((alloc) => columns.map(([, cell]) => cell(alloc))),
  ]);
}
