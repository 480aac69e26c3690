import type { AllocationListStub } from '@steppe/api';
import { isClientTerminal } from '../../alloc/alloc-state.js';

type LogType = 'stdout' | 'stderr';

export interface LogSource {
  readonly query: { readonly id: string; readonly namespace: string; readonly task: string; readonly type: LogType };
  /** What its lines begin with. It can change, as when an update keeps the allocation. */
  readonly name: () => string;
  readonly jobId: string;
  readonly nodeId: string;
  readonly nodeName: string;
  /** Empty while the task may write. Otherwise it differs for each time that the task has ended. */
  readonly end: string;
}

export interface LogSelection {
  readonly task: string | undefined;
  readonly types: readonly LogType[];
  readonly nameOf: (alloc: AllocationListStub, task: string) => string;
}

/** The logs of the tasks that have started, by a unique key; those of older allocations first. */
export function logSources(
  allocs: readonly AllocationListStub[],
  wanted: LogSelection,
): ReadonlyMap<string, LogSource> {
  const sources = new Map<string, LogSource>();
  for (const alloc of allocs.toSorted((a, b) => a.CreateIndex - b.CreateIndex)) {
    const { ID: id, Namespace: namespace, JobID: jobId, NodeID: nodeId, NodeName: nodeName } = alloc;
    for (const [task, { State, StartedAt, FinishedAt }] of Object.entries(alloc.TaskStates ?? {})) {
      const hasStarted = State === 'running' || Date.parse(StartedAt ?? '') > 0;
      if (!hasStarted || (wanted.task ?? task) !== task) continue;
      const end = State === 'dead' || isClientTerminal(alloc) ? `${State} ${FinishedAt}` : '';
      const name = (): string => wanted.nameOf(alloc, task);
      for (const type of wanted.types) {
        sources.set(`${id} ${type} ${task}`, {
          query: { id, namespace, task, type },
          name,
          jobId,
          nodeId,
          nodeName,
          end,
        });
      }
    }
  }
  return sources;
}

/** IDs of the allocations that were stopped or replaced. A stopped job keeps its last ones, whose logs are all it has. */
export function formerAllocs(allocs: readonly AllocationListStub[]): ReadonlySet<string> {
  const former = allocs.filter(
    (alloc) => isClientTerminal(alloc) && (alloc.DesiredStatus !== 'run' || alloc.NextAllocation !== ''),
  );
  const lastVersion = allocs.reduce((last, { JobVersion }) => Math.max(last, JobVersion), 0);
  const isKept = ({ JobVersion, NextAllocation }: AllocationListStub): boolean =>
    former.length === allocs.length && JobVersion === lastVersion && NextAllocation === '';
  return new Set(former.filter((alloc) => !isKept(alloc)).map(({ ID }) => ID));
}
