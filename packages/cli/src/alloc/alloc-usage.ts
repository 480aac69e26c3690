import type { AllocStubWire } from './alloc-wire.js';

/** `GET /v1/client/allocation/:id/stats`: resource usage of an allocation and of each task. Unknown parts are absent. */
export interface AllocUsageWire {
  readonly ResourceUsage?: ResourceUsageWire | null;
  readonly Tasks?: Readonly<Record<string, { readonly ResourceUsage?: ResourceUsageWire | null }>> | null;
}

interface ResourceUsageWire {
  readonly CpuStats?: StatsWire | null;
  readonly MemoryStats?: StatsWire | null;
}

/** Values by name, and a list of those that are measured. */
export type StatsWire = Readonly<Record<string, number | readonly string[] | null>>;

/** CPU in MHz and memory in bytes; `undefined` if unknown or zero. */
export function used(usage: ResourceUsageWire | null | undefined) {
  const { CpuStats, MemoryStats } = usage ?? {};
  return {
    ticks: numberOf(CpuStats, 'TotalTicks'),
    memory: numberOf(MemoryStats, 'RSS') ?? numberOf(MemoryStats, 'Usage'),
  };
}

function numberOf(stats: StatsWire | null | undefined, name: string): number | undefined {
  const value = stats?.[name];
  return typeof value === 'number' && value > 0 ? value : undefined;
}

/** Request for the resource usage of an allocation. */
export const usagePath = ({ ID, Namespace }: Pick<AllocStubWire, 'ID' | 'Namespace'>) => ({
  path: `/v1/client/allocation/${ID}/stats`,
  query: { namespace: Namespace },
});
