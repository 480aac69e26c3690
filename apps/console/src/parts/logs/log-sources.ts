import type { AllocationListStub } from '@steppe/api';

export type Logged = Pick<
  AllocationListStub,
  'ID' | 'Name' | 'NodeID' | 'TaskGroup' | 'ClientStatus' | 'CreateIndex' | 'TaskStates'
>;

/** A task of an allocation that has logs. */
export interface LogSource<A extends Logged = Logged> {
  readonly allocation: A;
  readonly task: string;
}

/** Empty strings match everything. */
export interface SourceFilter {
  readonly group: string;
  readonly task: string;
  readonly allocationId: string;
}

/** Allocations with the newest first. Live and failed ones take turns, so that neither crowds out the other. */
function byInterest<A extends Logged>(allocations: readonly A[]): readonly A[] {
  const newest = allocations.toSorted((a, b) => b.CreateIndex - a.CreateIndex || a.Name.localeCompare(b.Name));
  const having = (...statuses: readonly string[]): readonly A[] =>
    newest.filter(({ ClientStatus }) => statuses.includes(ClientStatus));
  const [failed, live] = [having('failed'), having('pending', 'running')];
  const turns = Array.from({ length: Math.max(failed.length, live.length) }, (_, at) => [failed[at], live[at]]);
  return [...turns.flat().filter((each) => each !== undefined), ...having('complete'), ...having('unknown', 'lost')];
}

/** The tasks that match and have been started, with the most interesting first. */
export function sourcesOf<A extends Logged>(allocations: readonly A[], filter: SourceFilter): readonly LogSource<A>[] {
  const matches = (wanted: string, value: string): boolean => wanted === '' || wanted === value;
  return byInterest(
    allocations.filter(({ ID, TaskGroup }) => matches(filter.group, TaskGroup) && matches(filter.allocationId, ID)),
  ).flatMap((allocation) =>
    Object.entries(allocation.TaskStates ?? {})
      .filter(([task, { StartedAt }]) => matches(filter.task, task) && Date.parse(StartedAt ?? '') > 0)
      .map(([task]) => ({ allocation, task })),
  );
}
