import type { AllocatedResources } from '../allocation/allocated-resources.js';
import type { Amounts } from '../node/node-reports.js';

/** The use of one resource; `null` stands for unknown. */
export interface Usage {
  readonly used: number | null;
  readonly reserved: number;
  /** The capacity of nodes, or the hard limit of tasks; `null` without a limit. */
  readonly total: number | null;
}

/** CPU in MHz, memory in bytes. */
export interface UsagePoint {
  readonly cpu: Usage;
  readonly memory: Usage;
}

/** What tasks have reserved, and their hard limits. */
export interface Reservation extends Amounts {
  readonly cpuLimitMhz: number | null;
  readonly memoryLimitBytes: number | null;
}

const MIB = 1_048_576;

export const capacityOf = (resources: { readonly cpuShares: number; readonly memoryMb: number }): Amounts => ({
  cpuMhz: resources.cpuShares,
  memoryBytes: resources.memoryMb * MIB,
});

/** Sums the resources of tasks. One task without a limit leaves the sum without one. */
export function reservationOf(tasks: readonly AllocatedResources['tasks'][string][]): Reservation {
  let [cpuMhz, memoryMb, limitMb] = [0, 0, 0];
  let [isCpuLimited, isMemoryLimited] = [tasks.length > 0, tasks.length > 0];
  for (const { cpu, memory } of tasks) {
    cpuMhz += cpu?.cpuShares ?? 0;
    memoryMb += memory?.memoryMb ?? 0;
    limitMb += Math.max(memory?.memoryMb ?? 0, memory?.memoryMaxMb ?? 0);
    // Shares are a weight; only reserved cores bound a task.
    if ((cpu?.cores?.length ?? 0) === 0) isCpuLimited = false;
    if ((memory?.memoryMaxMb ?? 0) < 0) isMemoryLimited = false;
  }
  return {
    cpuMhz,
    memoryBytes: memoryMb * MIB,
    cpuLimitMhz: isCpuLimited ? cpuMhz : null,
    memoryLimitBytes: isMemoryLimited ? limitMb * MIB : null,
  };
}
