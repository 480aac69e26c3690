import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import type { FileSystemUsage } from '../host/file-systems.js';

export interface GarbageCollectorOptions {
  /** `client.gc_interval`: time between checks, milliseconds; 0 disables them. */
  readonly intervalMs: number;
  /** `client.gc_disk_usage_threshold`: collects above this percentage. */
  readonly maxDiskPercent: number;
  /** `client.gc_inode_usage_threshold`. */
  readonly maxInodePercent: number;
}

export interface GarbageCollectorDeps {
  /** Usage of the file system that holds the allocation directories. */
  readonly usage: () => Promise<Pick<FileSystemUsage, 'usedPercent' | 'inodesUsedPercent'>>;
  /** Removes the allocation that ended first; resolves to whether there was one. */
  readonly collectOldest: () => Promise<boolean>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Removes ended allocations, oldest first, while disk or inode usage is above its threshold. */
export class GarbageCollector {
  readonly #options: GarbageCollectorOptions;
  readonly #deps: GarbageCollectorDeps;

  constructor(options: GarbageCollectorOptions, deps: GarbageCollectorDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Checks the disk periodically until the signal aborts. Never rejects. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { intervalMs } = this.#options;
    const round = (signal: AbortSignal): Promise<void> => this.#check(signal);
    const options = { task: 'check disk usage of allocations', intervalMs, delayMs: intervalMs, round };
    if (intervalMs > 0) await new Duty(options, this.#deps).runUntil(signal);
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { collectOldest, logger, usage } = this.#deps;
    const { maxDiskPercent, maxInodePercent } = this.#options;
    while (!signal.aborted) {
      const { usedPercent, inodesUsedPercent } = await usage();
      if (usedPercent <= maxDiskPercent && inodesUsedPercent <= maxInodePercent) return;
      if (!(await collectOldest())) return;
      logger.info('allocation garbage collected because the disk is too full', {
        used_percent: Math.round(usedPercent),
        inodes_used_percent: Math.round(inodesUsedPercent),
      });
    }
  }
}
