import type { Allocation, AllocResourceUsage, Node, NodeReservedResources, NodeResources } from '@steppe/api';
import { formatBytes, MIB } from '@steppe/values/internal';
import { used } from '../alloc/alloc-usage.js';
import { formatColumns } from '../format/columns.js';
import { section } from '../format/section.js';

interface Work {
  /** Running allocations of the node. */
  readonly running: readonly Pick<Allocation, 'Resources'>[];
  /** Resource usage of the running allocations for which it is known. */
  readonly uses: readonly AllocResourceUsage[];
}

/** Sections with the resources that allocations reserve and use, compared with those of the node. */
export function nodeResources(node: Node, { running, uses }: Work): string {
  const free = (of: (resources: NodeResources | NodeReservedResources | null) => number | undefined): number =>
    (of(node.NodeResources) ?? 0) - (of(node.ReservedResources) ?? 0);
  const cpu = free((resources) => resources?.Cpu?.CpuShares);
  const memory = free((resources) => resources?.Memory?.MemoryMB) * MIB;
  const disk = free((resources) => resources?.Disk?.DiskMB) * MIB;
  const given = {
    cpu: sum(running.map(({ Resources }) => Resources?.CPU)),
    memory: sum(running.map(({ Resources }) => Resources?.MemoryMB)) * MIB,
    disk: sum(running.map(({ Resources }) => Resources?.DiskMB)) * MIB,
  };
  const measured = uses.map(({ ResourceUsage }) => used(ResourceUsage));
  const allocated = [mhz(given.cpu, cpu), bytes(given.memory, memory), bytes(given.disk, disk), `${running.length}`];
  const utilization = [
    mhz(sum(measured.map(({ ticks }) => ticks)), cpu),
    bytes(sum(measured.map(({ memory: rss }) => rss)), memory),
  ];
  return [
    section('Allocated Resources', formatColumns([['CPU', 'Memory', 'Disk', 'Alloc Count'], allocated])),
    section('Allocation Resource Utilization', formatColumns([['CPU', 'Memory'], utilization])),
  ].join('\n\n');
}

const sum = (amounts: readonly (number | undefined)[]): number =>
  amounts.reduce<number>((total, amount) => total + (amount ?? 0), 0);

const mhz = (amount: number, of: number): string => `${Math.round(amount)}/${of} MHz`;
const bytes = (amount: number, of: number): string => `${formatBytes(amount)}/${formatBytes(of)}`;
