import { join } from 'node:path';

/** Limits of a task. */
export interface TaskLimits {
  /** MHz. */
  readonly cpu: number;
  readonly memoryMb: number;
  /** Upper limit while the node has memory to spare; 0 means `memoryMb`, and negative numbers mean no limit. */
  readonly memoryMaxMb: number;
  /** Numbers of reserved processor cores; empty for all. */
  readonly cores: readonly number[];
  /** Number of processes and threads, which may be infinite; `undefined` without the pids controller. */
  readonly pids?: number | undefined;
}

/** A file to write in a cgroup. */
interface CgroupFile {
  readonly path: string;
  readonly text: string;
  /** Whether the kernel may lack this file. */
  readonly isOptional?: boolean;
}

/** How to limit one task, as plain JSON: the supervisor applies it and records it with the task. */
export interface CgroupPlan {
  readonly version: 1 | 2;
  /** Directories to create, parents first. Each task has its own. */
  readonly folders: readonly string[];
  readonly files: readonly CgroupFile[];
  /** Directories of shared cgroups, which outlive the task; missing if there are none. */
  readonly joined?: readonly string[];
}

/** Where the cgroups of tasks are. */
export interface CgroupHierarchy {
  readonly version: 1 | 2;
  /** Such as `/sys/fs/cgroup`. */
  readonly root: string;
  /** Name of the parent cgroup of all tasks, without the suffix that version 2 adds. */
  readonly parent: string;
  /** The cores that tasks may use; empty if the cpuset controller is unavailable. */
  readonly cores: readonly number[];
}

const MIB = 1_024 * 1_024;
const MIN_SHARES = 2;
const MAX_SHARES = 262_144;
const MAX_WEIGHT = 10_000;

/** The content of `pids.max`. */
export const pidsText = (limit: number): string => (Number.isFinite(limit) ? `${limit}` : 'max');

/** The cgroup of all tasks without reserved cores. */
export const sharedCoresDir = ({ version, root, parent }: CgroupHierarchy): string =>
  version === 1 ? join(root, 'cpuset', parent, 'share') : join(root, `${parent}.slice`, 'share.slice');

/** @param name - name of the task's cgroup, `<allocation>.<task>` */
export const cgroupPlan = (place: CgroupHierarchy, name: string, limits: TaskLimits): CgroupPlan =>
  place.version === 2 ? unifiedPlan(place, name, limits) : controllerPlan(place, name, limits);

/** Version 1 has one hierarchy for each controller. */
function controllerPlan(place: CgroupHierarchy, name: string, limits: TaskLimits): CgroupPlan {
  const { root, parent } = place;
  const [freezer, cpu, memory] = ['freezer', 'cpu', 'memory'].map((controller) => join(root, controller, parent, name));
  const cpuset = join(root, 'cpuset', parent, 'reserve', name);
  const pids = limits.pids === undefined ? undefined : join(root, 'pids', parent, name);
  const { limit, low } = memoryOf(limits);
  const write = (
    directory: string | undefined,
    file: string,
    text: string | number,
    isOptional = false,
  ): CgroupFile => ({
    path: join(directory ?? '', file),
    text: `${text}`,
    ...(isOptional ? { isOptional } : {}),
  });
  const hasCores = limits.cores.length > 0;
  return {
    version: 1,
    folders: [freezer, cpu, memory, pids, ...(hasCores ? [cpuset] : [])].filter((directory) => directory !== undefined),
    files: [
      write(cpu, 'cpu.shares', Math.min(Math.max(limits.cpu, MIN_SHARES), MAX_SHARES)),
      write(memory, 'memory.limit_in_bytes', limit ?? -1),
      ...(low === undefined ? [] : [write(memory, 'memory.soft_limit_in_bytes', low)]),
      write(memory, 'memory.swappiness', 0, true),
      ...(limits.pids === undefined ? [] : [write(pids, 'pids.max', pidsText(limits.pids))]),
      ...(hasCores ? [write(cpuset, 'cpuset.cpus', limits.cores.join(','))] : []),
    ],
    ...(hasCores || place.cores.length === 0 ? {} : { joined: [sharedCoresDir(place)] }),
  };
}

function unifiedPlan({ root, parent }: CgroupHierarchy, name: string, limits: TaskLimits): CgroupPlan {
  const hasCores = limits.cores.length > 0;
  const directory = join(root, `${parent}.slice`, hasCores ? 'reserve.slice' : 'share.slice', `${name}.scope`);
  const { limit, low } = memoryOf(limits);
  return {
    version: 2,
    folders: [directory],
    files: [
      { path: join(directory, 'cpu.weight'), text: `${weightOf(limits.cpu)}` },
      { path: join(directory, 'memory.max'), text: `${limit ?? 'max'}` },
      ...(low === undefined ? [] : [{ path: join(directory, 'memory.low'), text: `${low}` }]),
      { path: join(directory, 'memory.swap.max'), text: '0', isOptional: true },
      ...(limits.pids === undefined ? [] : [{ path: join(directory, 'pids.max'), text: pidsText(limits.pids) }]),
      ...(hasCores ? [{ path: join(directory, 'cpuset.cpus'), text: limits.cores.join(',') }] : []),
    ],
  };
}

/** `limit`: the hard limit in bytes, `undefined` without one; `low`: the soft reservation. */
function memoryOf({ memoryMb, memoryMaxMb }: TaskLimits) {
  const own = memoryMb * MIB;
  if (memoryMaxMb === 0) return { limit: own, low: undefined };
  return { limit: memoryMaxMb < 0 ? undefined : Math.max(memoryMaxMb * MIB, own), low: own };
}

/** Converts shares of version 1 to the weight that systemd and container engines use for them. */
function weightOf(shares: number): number {
  if (shares <= MIN_SHARES) return 1;
  if (shares >= MAX_SHARES) return MAX_WEIGHT;
  const log = Math.log2(shares);
  return Math.ceil(10 ** ((log * log + 125 * log) / 612 - 7 / 34));
}
