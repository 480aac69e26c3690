import type { Allocation } from '@steppe/domain';
import type { SchedulingState } from './scheduling-state.js';

/** Looks up the allocations of one job by id. */
export function allocationFinder(
  state: SchedulingState,
  namespace: string,
  jobId: string,
): (id: string) => Allocation | undefined {
  if (state.allocation === undefined) {
    const known = new Map(state.allocationsOfJob(namespace, jobId).map((allocation) => [allocation.id, allocation]));
    return (id) => known.get(id);
  }
  return (id) => {
    const found = id === '' ? undefined : state.allocation?.(id);
    return found?.namespace === namespace && found.jobId === jobId ? found : undefined;
  };
}
