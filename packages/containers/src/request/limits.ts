import type { TaskResources } from '@steppe/domain';
import { startRefused } from '../errors.js';
import type { TaskSettings } from '../settings/task-settings.js';

/** The machine on which the containers run. */
export interface Machine {
  /** MHz over all cores. */
  readonly cpuShares: number;
  readonly totalCores: number;
  /** Cores that tasks without reserved ones use, such as `0-3`; empty for all. */
  readonly sharedCores: string;
  /** Whether the kernel supports swappiness for single containers. */
  readonly hasSwappiness: boolean;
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

/** CPU limits. @throws DRIVER_START_REFUSED */
export function cpuLimits(
  { resources, cores }: LimitedTask,
  { cpuHardLimit, cpuCfsPeriod }: Pick<TaskSettings, 'cpuHardLimit' | 'cpuCfsPeriod'>,
  { cpuShares, totalCores, sharedCores }: Machine,
) {
  const ofCores = totalCores === 0 ? 0 : Math.floor((cores.length * cpuShares) / totalCores);
  const mhz = resources.cpu > 0 ? resources.cpu : ofCores;
  const shares = cpuShares >= MAX_SHARES ? Math.floor((mhz / cpuShares) * MAX_SHARES) : mhz;
  const hard = { CpuPeriod: 0, CpuQuota: 0 };
  if (cpuHardLimit) {
    if (cpuCfsPeriod < 0 || cpuCfsPeriod > MAX_PERIOD) throw startRefused('invalid value for cpu_cfs_period');
    hard.CpuPeriod = cpuCfsPeriod || DEFAULT_PERIOD;
    hard.CpuQuota = cpuShares === 0 ? 0 : Math.floor((mhz / cpuShares) * hard.CpuPeriod) * totalCores;
  }
  return {
    CpuShares: Math.max(shares, MIN_SHARES),
    CpusetCpus: cores.length > 0 ? cores.join(',') : sharedCores,
    ...(cpuHardLimit ? hard : {}),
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

/** @throws DRIVER_START_REFUSED */
export function pidsLimit(ofTask: number, ofPlugin: number): number {
  if (ofPlugin > 0 && ofTask > ofPlugin) {
    throw startRefused(`pids_limit cannot be greater than nomad plugin config pids_limit: ${ofPlugin}`);
  }
  return ofTask || ofPlugin || -1;
}
