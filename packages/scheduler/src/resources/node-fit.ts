import type { Allocation, Node } from '@steppe/domain';
import {
  allPortsOf,
  hasDiskPressure,
  totalsOf,
  type AllocatedResources,
  type ResourceTotals,
} from '@steppe/domain/internal';
import { CoreSet } from './core-set.js';
import { PortSet } from './port-set.js';

/** Resources that are required from a node, or that it has. */
export interface Capacity {
  readonly cpuShares: number;
  readonly memoryMb: number;
  readonly diskMb: number;
}

/** Resources that allocations use on a node. */
export interface Usage extends Capacity {
  /** Number of cores that tasks have reserved. */
  readonly reservedCores: number;
  /** Number of tasks that share the other cores. */
  readonly sharingTasks: number;
  readonly allocations: number;
}

/**
 * Resources that a node offers to allocations, without those it reserves. Disk is no limit under disk pressure: a node
 * that starts on a full disk offers next to none, and it takes only the jobs that save or clean that disk.
 */
export function capacityOf(node: Node): Capacity {
  const { resources, reserved } = node;
  const { cpuShares, coreMhz = 0, disabledCores = [] } = resources;
  return {
    cpuShares: cpuShares - reserved.cpuShares - disabledCores.length * coreMhz,
    memoryMb: resources.memoryMb - reserved.memoryMb,
    diskMb: hasDiskPressure(node) ? Infinity : resources.diskMb - reserved.diskMb,
  };
}

interface Demand {
  readonly totals: ResourceTotals;
  /** Whether it includes ports or cores. */
  readonly isExclusive: boolean;
}

/** Stored resources are frozen, and many allocations share them. */
const demands = new WeakMap<AllocatedResources, Demand>();

function demandOf(resources: AllocatedResources): Demand {
  const known = demands.get(resources);
  if (known !== undefined) return known;
  const totals = totalsOf(resources);
  const demand = { totals, isExclusive: totals.reservedCores > 0 || allPortsOf(resources).length > 0 };
  // Resources with ports are not shared, and a cache entry for each would take more memory than it is worth.
  if (!demand.isExclusive && Object.isFrozen(resources)) demands.set(resources, demand);
  return demand;
}

/** Total resources of allocations. */
export function usedBy(allocations: Iterable<Allocation>): Usage {
  let cpuShares = 0;
  let memoryMb = 0;
  let diskMb = 0;
  let reservedCores = 0;
  let sharingTasks = 0;
  let count = 0;
  for (const { allocatedResources } of allocations) {
    count += 1;
    if (allocatedResources === undefined) continue;
    const { totals } = demandOf(allocatedResources);
    cpuShares += totals.cpuShares;
    memoryMb += totals.memoryMb;
    diskMb += totals.diskMb;
    reservedCores += totals.reservedCores;
    sharingTasks += totals.sharingTasks;
  }
  return { cpuShares, memoryMb, diskMb, reservedCores, sharingTasks, allocations: count };
}

export const NO_USAGE: Usage = {
  cpuShares: 0,
  memoryMb: 0,
  diskMb: 0,
  reservedCores: 0,
  sharingTasks: 0,
  allocations: 0,
};

export const withUsage = (a: Usage, b: Usage): Usage => ({
  cpuShares: a.cpuShares + b.cpuShares,
  memoryMb: a.memoryMb + b.memoryMb,
  diskMb: a.diskMb + b.diskMb,
  reservedCores: a.reservedCores + b.reservedCores,
  sharingTasks: a.sharingTasks + b.sharingTasks,
  allocations: a.allocations + b.allocations,
});

export const withoutUsage = (a: Usage, b: Usage): Usage => ({
  cpuShares: a.cpuShares - b.cpuShares,
  memoryMb: a.memoryMb - b.memoryMb,
  diskMb: a.diskMb - b.diskMb,
  reservedCores: a.reservedCores - b.reservedCores,
  sharingTasks: a.sharingTasks - b.sharingTasks,
  allocations: a.allocations - b.allocations,
});

/** The first resource that is insufficient, as named by Nomad; `undefined` if all suffice. */
export function exhaustedDimension(asked: Capacity, capacity: Capacity): string | undefined {
  if (asked.cpuShares > capacity.cpuShares) return 'cpu';
  if (asked.memoryMb > capacity.memoryMb) return 'memory';
  return asked.diskMb > capacity.diskMb ? 'disk' : undefined;
}

/** Whether a core is left for the tasks that have not reserved any. */
function isCoreLeft(
  { resources: { totalCores, disabledCores = [] } }: Node,
  { reservedCores, sharingTasks }: Pick<Usage, 'reservedCores' | 'sharingTasks'>,
): boolean {
  return reservedCores === 0 || sharingTasks === 0 || reservedCores < totalCores - disabledCores.length;
}

/** The first limit of a node that the usage exceeds, as named by Nomad; `undefined` if it fits. */
export function exceededLimit(node: Node, used: Usage, capacity: Capacity): string | undefined {
  const { maxAllocs = 0 } = node;
  if (maxAllocs > 0 && used.allocations > maxAllocs) return 'max allocation exceeded';
  return exhaustedDimension(used, capacity) ?? (isCoreLeft(node, used) ? undefined : 'cores');
}

/**
 * Why allocations do not fit on a node together; `undefined` if they do.
 * @param present - others that it runs already. Their own collisions, as with a port that was reserved later, do not count
 */
export function fitProblem(
  node: Node,
  allocations: readonly Allocation[],
  present: readonly Allocation[] = [],
): string | undefined {
  const ports = new PortSet(node);
  const cores = new CoreSet();
  const all = [...present, ...allocations];
  for (const [at, allocation] of all.entries()) {
    if (allocation.allocatedResources === undefined || !demandOf(allocation.allocatedResources).isExclusive) continue;
    const collision = ports.reserveFor(allocation);
    const hasCores = cores.reserveFor(allocation);
    if (at < present.length) continue;
    if (collision !== undefined) return `reserved alloc port collision: ${collision}`;
    if (!hasCores) return 'cores';
  }
  return exceededLimit(node, usedBy(all), capacityOf(node));
}
