import type { EngineInfo, PodmanInfo } from '../engine/engine-replies.js';

/** The cgroup controllers behind the limits of a container; `quota` is the part of `cpu` for hard limits. */
export type Controller = 'memory' | 'cpu' | 'quota' | 'cpuset' | 'pids';

/** What requests must take into account about an engine. */
export interface EngineAbilities {
  readonly isPodman: boolean;
  readonly isRootless: boolean;
  readonly lacks: readonly Controller[];
  /** Whether the kernel supports swappiness for single containers, which cgroup v2 does not. */
  readonly hasSwappiness: boolean;
}

/** The fields of Docker's `/info` that report each controller. */
const FLAGS: readonly (readonly [Controller, field: keyof EngineInfo])[] = [
  ['memory', 'MemoryLimit'],
  ['cpu', 'CPUShares'],
  ['quota', 'CpuCfsQuota'],
  ['cpuset', 'CPUSet'],
  ['pids', 'PidsLimit'],
];
/** What systemd delegates to users by default. */
const DELEGATED: readonly string[] = ['cpu', 'memory', 'pids'];

/** Podman 4.3 has only the flag, and Docker only the option. */
export const isRootless = (info: EngineInfo | undefined): boolean =>
  info !== undefined && (info.Rootless || info.SecurityOptions.includes('name=rootless'));

export const isPodman = (info: EngineInfo | undefined): boolean => info?.BuildahVersion !== undefined;

/** An engine that has not described itself is taken to enforce everything. */
export function engineAbilities(info: EngineInfo | undefined, podmanInfo?: PodmanInfo): EngineAbilities {
  const rootless = isRootless(info);
  const isV1 = info?.CgroupVersion === '1';
  const has = (controller: Controller, field: keyof EngineInfo): boolean => {
    // Version 1 of cgroups cannot be delegated.
    if (info?.CgroupDriver === 'none' || (rootless && isV1)) return false;
    // Podman's flags describe the machine's hierarchies of version 1, not what it may use.
    const flag = isPodman(info) ? undefined : info?.[field];
    if (typeof flag === 'boolean') return flag;
    const controllers = podmanInfo?.host.cgroupControllers ?? DELEGATED;
    return !rootless || controllers.includes(controller === 'quota' ? 'cpu' : controller);
  };
  const lacks = FLAGS.filter(([controller, field]) => !has(controller, field)).map(([controller]) => controller);
  return { isPodman: isPodman(info), isRootless: rootless, lacks, hasSwappiness: isV1 };
}
