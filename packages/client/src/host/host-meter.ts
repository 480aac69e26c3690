import { uptime } from 'node:os';
import { busyShare, CpuMeter, type CpuLoad, type CpuMeterDeps } from './cpu-load.js';
import { findFileSystem, mountedFileSystems, type FileSystemUsage } from './file-systems.js';
import { readMemoryUsage, type MemoryUsage } from './memory-usage.js';

/** Resource usage of the machine. */
export interface HostUsage {
  /** Unix milliseconds. */
  readonly atMs: number;
  /** Time since boot, whole seconds. */
  readonly uptimeSeconds: number;
  readonly memory: MemoryUsage;
  readonly cpus: readonly CpuLoad[];
  /** Used share of the node's CPU, MHz. */
  readonly cpuTicksUsed: number;
  readonly disks: readonly FileSystemUsage[];
  /** File system that contains the allocation directories. */
  readonly allocDisk: FileSystemUsage;
}

/** Measures the resource usage of the host. Both methods reject with system errors. */
export interface HostMeter {
  /** Feeds the host statistics and metrics. @param options - `cpuShares`: total MHz of all processors */
  read(options: { readonly cpuShares: number }): Promise<HostUsage>;
  /** Usage of the file system that contains the allocation directories. It drives garbage collection. */
  allocDisk(): Promise<FileSystemUsage>;
}

export interface HostMeterOptions {
  readonly allocDirectory: string;
}

/** Reads resource usage from the operating system. */
export class HostMeterImpl implements HostMeter {
  readonly #options: HostMeterOptions;
  readonly #deps: CpuMeterDeps;
  readonly #cpus: CpuMeter;

  constructor(options: HostMeterOptions, deps: CpuMeterDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#cpus = new CpuMeter(deps);
  }

  async read({ cpuShares }: { readonly cpuShares: number }): Promise<HostUsage> {
    const [memory, disks, allocDisk] = await Promise.all([readMemoryUsage(), mountedFileSystems(), this.allocDisk()]);
    const loads = this.#cpus.read();
    return {
      atMs: this.#deps.clock.now(),
      uptimeSeconds: Math.floor(uptime()),
      memory,
      cpus: loads,
      cpuTicksUsed: cpuShares * busyShare(loads),
      disks,
      allocDisk,
    };
  }

  allocDisk(): Promise<FileSystemUsage> {
    return findFileSystem(this.#options.allocDirectory);
  }
}
