import type { TaskResources } from '@steppe/domain';
import { startRefused } from '../errors.js';
import type { EngineAbilities } from '../fingerprint/engine-abilities.js';
import type { TaskSettings } from '../settings/task-settings.js';

/** The machine on which the containers run. */
export interface Machine extends EngineAbilities {
  /** MHz over all cores. */
  readonly cpuShares: number;
  readonly totalCores: number;
  /** Cores that tasks without reserved ones use, such as `0-3`; empty for all. */
  readonly sharedCores: string;
}

export interface LimitedTask {
  readonly resources: TaskResources;
  /** Numbers of reserved cores. */
  readonly cores: readonly number[];
}

const MIB = 1_048_576;
/** Highest value that the kernel accepts. */
const MAX_SHARES = 262_144;
const MIN_SHARES = 2;
const DEFAULT_PERIOD = 100_000;
const MAX_PERIOD = 1_000_000;
/** Lowest period and quota that the kernel accepts, microseconds. */
const MIN_CPU_TIME = 1_000;

/** CPU limits. @throws DRIVER_START_REFUSED */
export function cpuLimits(
  { resources, cores }: LimitedTask,
  { cpuHardLimit, cpuCfsPeriod }: Pick<TaskSettings, 'cpuHardLimit' | 'cpuCfsPeriod'>,
  { cpuShares, totalCores, sharedCores }: Machine,
) {
  const ofCores = totalCores === 0 ? 0 : Math.floor((cores.length * cpuShares) / totalCores);
  const mhz = resources.cpu > 0 ? resources.cpu : ofCores;
  const shares = cpuShares >= MAX_SHARES ? Math.floor((mhz / cpuShares) * MAX_SHARES) : mhz;
  const limits = {
    CpuShares: Math.max(shares, MIN_SHARES),
    CpusetCpus: cores.length > 0 ? cores.join(',') : sharedCores,
  };
  if (!cpuHardLimit) return { limits, warnings: [] };
  const period = cpuCfsPeriod || DEFAULT_PERIOD;
  if (period < MIN_CPU_TIME || period > MAX_PERIOD) {
    throw startRefused(`invalid value for cpu_cfs_period: must be from ${MIN_CPU_TIME} to ${MAX_PERIOD}`);
  }
  if (cpuShares === 0) {
    const warnings = ['cpu_hard_limit has no effect; the speed of this node is unknown'];
    return { limits: { ...limits, CpuPeriod: period }, warnings };
  }
  const quota = Math.floor((mhz / cpuShares) * period) * totalCores;
  const lowestMhz = Math.ceil((MIN_CPU_TIME / period) * (cpuShares / totalCores));
  return {
    limits: { ...limits, CpuPeriod: period, CpuQuota: Math.max(quota, MIN_CPU_TIME) },
    warnings:
      mhz < lowestMhz ? [`cpu_hard_limit allows ${lowestMhz} MHz, the lowest limit for this cpu_cfs_period`] : [],
  };
}

/** Memory limits, without swap. @throws DRIVER_START_REFUSED */
export function memoryLimits(
  { memoryMb, memoryMaxMb }: Pick<TaskResources, 'memoryMb' | 'memoryMaxMb'>,
  { memoryHardLimit }: Pick<TaskSettings, 'memoryHardLimit'>,
  { hasSwappiness }: Pick<Machine, 'hasSwappiness'>,
) {
  if (memoryHardLimit > 0 && memoryHardLimit < memoryMb) {
    throw startRefused(`task memory requirements exceed driver hard limit of ${memoryHardLimit} MB`);
  }
  const maximum = Math.max(memoryMaxMb, memoryHardLimit);
  const isUnlimited = memoryMaxMb < 0;
  const limit = isUnlimited ? 0 : (maximum || memoryMb) * MIB;
  return {
    Memory: limit,
    MemorySwap: limit,
    MemoryReservation: isUnlimited || maximum > 0 ? memoryMb * MIB : 0,
    ...(hasSwappiness ? { MemorySwappiness: 0 } : {}),
  };
}

/** @throws DRIVER_START_REFUSED */
export const ulimits = (limits: Readonly<Record<string, string>>): readonly object[] =>
  Object.entries(limits).map(([name, value]) => {
    const malformed = (problem: string) => startRefused(`failed to parse ulimit configuration: ${problem}`);
    if (value === '') {
      throw malformed(`Malformed ulimit specification ${name}: ${JSON.stringify(value)}, cannot be empty`);
    }
    const [soft = '', hard = soft] = value.split(':');
    if (!/^-?\d+$/.test(soft)) throw malformed(`Malformed soft ulimit ${name}: ${value}`);
    if (!/^-?\d+$/.test(hard)) throw malformed(`Malformed hard ulimit ${name}: ${value}`);
    return { Name: name, Soft: Number(soft), Hard: Number(hard) };
  });

/**
 * The limit on a container's processes. -1 means no limit, and 0 in a task means that it sets none.
 * @throws DRIVER_START_REFUSED
 */
export function pidsLimit(
  taskLimit: number,
  ofPlugin: number,
): { readonly limit: number; readonly warnings: readonly string[] } {
  if (ofPlugin > 0 && taskLimit > ofPlugin) {
    throw startRefused(
      `pids_limit cannot be greater than nomad plugin config pids_limit: ${ofPlugin}; set pids_limit = ${taskLimit} in the node's plugin`,
    );
  }
  const limit = taskLimit > 0 ? taskLimit : ofPlugin;
  const warning = `pids_limit = ${taskLimit} has no effect; this node limits the container to ${limit} processes`;
  return { limit, warnings: taskLimit < 0 && limit > 0 ? [warning] : [] };
}
