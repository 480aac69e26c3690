import type { Allocation, AllocResourceUsage, ApiClient, ResourceUsage } from '@steppe/api';
import { inNamespace } from '../shared/in-namespace.js';

/** CPU in MHz and memory in bytes; `undefined` if unknown or zero. */
export function used(usage: ResourceUsage | null | undefined) {
  const { CpuStats, MemoryStats } = usage ?? {};
  return {
    ticks: positive(CpuStats?.TotalTicks),
    memory: positive(MemoryStats?.RSS) ?? positive(MemoryStats?.Usage),
  };
}

const positive = (value = 0): number | undefined => (value > 0 ? value : undefined);

/** Resource usage of an allocation and of each of its tasks. */
export const fetchAllocUsage = (client: ApiClient, { ID, Namespace }: Allocation): Promise<AllocResourceUsage> =>
  client.get('/v1/client/allocation/{id}/stats', { id: ID, ...inNamespace(Namespace) });
