import type { Allocation } from '@steppe/domain';

/** An allocation on a draining node that is not yet marked for migration. */
export interface Candidate {
  readonly allocation: Allocation;
  readonly isAvailable: boolean;
}

/** The state of a task group on all nodes. */
export interface GroupCapacity {
  /** The desired count of the group. */
  readonly desired: number;
  /** Allocations that are available and not marked for migration. */
  readonly available: number;
  readonly maxParallel: number;
}

/** Chooses candidates so that at most `maxParallel` of the desired allocations are unavailable afterwards. */
export function groupMigrations(candidates: readonly Candidate[], capacity: GroupCapacity): readonly Allocation[] {
  const { desired, available, maxParallel } = capacity;
  let budget = available - (desired - maxParallel);
  const chosen: Allocation[] = [];
  for (const { allocation, isAvailable } of candidates.toSorted(leastUsefulFirst)) {
    if (isAvailable) budget -= 1;
    // An allocation that is still warming up or restarting is already missing from the budget, but may be serving.
    if (budget >= 0 || isIdle(allocation)) chosen.push(allocation);
  }
  return chosen;
}

/** Whether the allocation is not serving and is not about to, so that migrating it costs no capacity. */
const isIdle = ({ clientStatus, deploymentStatus }: Allocation): boolean =>
  clientStatus !== 'running' && !(clientStatus === 'pending' && deploymentStatus?.healthy === true);

const usefulness = ({ allocation, isAvailable }: Candidate): number =>
  (isAvailable ? 2 : 0) + (allocation.deploymentStatus?.healthy === true ? 1 : 0);

const leastUsefulFirst = (a: Candidate, b: Candidate): number => usefulness(a) - usefulness(b);
