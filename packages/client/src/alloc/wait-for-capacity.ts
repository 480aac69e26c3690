import type { Allocation, NodeRegistration } from '@steppe/domain';
import { allPortsOf, totalsOf } from '@steppe/domain/internal';

/** An allocation that this node has started, or is about to start. */
export interface NodeAllocation {
  readonly assigned: { readonly allocation: Allocation };
  readonly isEnding: boolean;
  readonly isTerminal: boolean;
  readonly ended: Promise<void>;
}

type Capacity = Pick<NodeRegistration, 'resources' | 'reserved'>;

/**
 * Waits until the node has capacity for a new allocation. The scheduler places it as soon as others have been preempted
 * or deleted, but these take a while to stop.
 * @param allocations - all allocations of the node, including the new one
 */
export async function waitForCapacity(
  candidate: Allocation,
  allocations: () => readonly NodeAllocation[],
  node: () => Capacity,
): Promise<void> {
  for (;;) {
    const present = allocations().filter(({ isTerminal }) => !isTerminal);
    const ending = present.filter(({ isEnding }) => isEnding);
    if (ending.length === 0) return;
    const isFree = !ending.some(({ assigned }) => isPortShared(candidate, assigned.allocation));
    if (isFree && fits(present, node())) return;
    await Promise.race(ending.map(({ ended }) => ended));
  }
}

function fits(allocations: readonly NodeAllocation[], { resources, reserved }: Capacity): boolean {
  let cpuShares = resources.cpuShares - reserved.cpuShares;
  let memoryMb = resources.memoryMb - reserved.memoryMb;
  let diskMb = resources.diskMb - reserved.diskMb;
  for (const { assigned } of allocations) {
    const { allocatedResources } = assigned.allocation;
    if (allocatedResources === undefined) continue;
    const totals = totalsOf(allocatedResources);
    cpuShares -= totals.cpuShares;
    memoryMb -= totals.memoryMb;
    diskMb -= totals.diskMb;
  }
  return cpuShares >= 0 && memoryMb >= 0 && diskMb >= 0;
}

function isPortShared(a: Allocation, b: Allocation): boolean {
  const [ofA, ofB] = [a, b].map(({ allocatedResources }) =>
    allocatedResources === undefined ? [] : allPortsOf(allocatedResources),
  );
  return ofA?.some(({ value }) => ofB?.some((port) => port.value === value) === true) === true;
}
