import { DISK_PRESSURE_PREFIX } from '@steppe/domain/internal';
import { sleep } from '@steppe/runtime';
import { abortable, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { groupBy } from '@steppe/values/internal';
import type { AllocRunner } from '../alloc/alloc-runner.js';
import type { FileSystemUsage } from '../host/file-systems.js';
import { RUNNER_EVENTS } from '../task-events.js';
import type { DiskUser } from './disk-users.js';
import type { GarbageCollectorDeps } from './garbage-collector.js';

/** `client.disk_pressure`. A small share of a large disk is still plenty, so both the share and the amount must be low. */
export interface DiskPressureOptions {
  readonly enabled: boolean;
  readonly minFreePercent: number;
  readonly minFreeMb: number;
  readonly minFreeInodes: number;
  /** Whether a shortage of space fails the allocation that is furthest above its `ephemeral_disk.size`. */
  readonly failOversized: boolean;
}

type Usage = Pick<FileSystemUsage, 'sizeBytes' | 'availableBytes' | 'inodesUsedPercent' | 'freeInodes'>;
type Shortage = 'space' | 'inodes';

interface DiskPressureDeps extends Omit<GarbageCollectorDeps, 'usage'> {
  readonly usage: () => Promise<Usage>;
  readonly measureUsers: (signal: AbortSignal) => Promise<readonly DiskUser[]>;
  readonly runners: () => readonly Pick<AllocRunner, 'id' | 'group' | 'isEnding' | 'isTerminal' | 'fail'>[];
  /** Measures again how much space the node offers. */
  readonly fingerprintStorage: (signal: AbortSignal) => Promise<void>;
  /** Called when the shortage or the description has changed. */
  readonly onChange: () => void;
}

const DEFAULTS: DiskPressureOptions = {
  enabled: true,
  minFreePercent: 5,
  minFreeMb: 1_024,
  minFreeInodes: 100_000,
  failOversized: false,
};
const MIB = 2 ** 20;
const CHECK_INTERVAL_MS = 5_000;
const MEASURE_INTERVAL_MS = 60_000;
/** Pressure can last for weeks, so measuring takes at most this share of the time. */
const MAX_MEASURING_SHARE = 0.02;
/** Pressure ends at this multiple of the threshold at which it begins. */
const HYSTERESIS = 1.5;
const NAMED_USERS = 3;
/** A smaller user is not what fills the disk, even if it is the largest. */
const MIN_NAMED = { bytes: MIB, entries: 1 };
/** Servers limit the whole status description of a node to 512 characters. */
const MAX_NAME_LENGTH = 48;

/** Watches the disk of the allocations. While it is nearly full, collects garbage and finds the largest users. */
export class DiskPressure {
  readonly #options: DiskPressureOptions;
  readonly #deps: DiskPressureDeps;
  #shortage: Shortage | undefined;
  #largest: readonly DiskUser[] = [];
  #measureAtMs = 0;
  /** A node offers the space that was free at its start. If it started under pressure, the offer has to grow later. */
  #offeredBytes = Infinity;

  constructor(options: Partial<DiskPressureOptions>, deps: DiskPressureDeps) {
    this.#options = { ...DEFAULTS, ...options };
    this.#deps = deps;
  }

  /** `undefined` without pressure. */
  get shortage(): Shortage | undefined {
    return this.#shortage;
  }

  /** Names allocations only by ID, because those who may read a node need not have access to its jobs. */
  get description(): string | undefined {
    if (this.#shortage === undefined) return undefined;
    const users = this.#largest.length === 0 ? '' : `; ${formatUsers(this.#largest)}`;
    return `${DISK_PRESSURE_PREFIX}low on ${this.#shortage}${users}`;
  }

  /** Checks before the first registration, so that a restart lets no work in. Never rejects: `run` reports failures. */
  async start(): Promise<void> {
    if (!this.#options.enabled) return;
    const { clock, usage } = this.#deps;
    const found = await raceDeadline({ clock, timeoutMs: CHECK_INTERVAL_MS }, usage).catch(() => undefined);
    if (found !== undefined && this.#update(found)) this.#offeredBytes = found.availableBytes;
  }

  /** Checks periodically until the signal aborts. Never rejects. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { clock, logger } = this.#deps;
    let hasFailed = false;
    while (this.#options.enabled) {
      try {
        await sleep(clock, CHECK_INTERVAL_MS, { signal });
        await this.#check(signal);
        hasFailed = false;
      } catch (error) {
        if (signal.aborted) return;
        if (!hasFailed) logger.warn('failed to check disk pressure', { error: errorMessage(error) });
        hasFailed = true;
      }
      logger.faults?.set(this, hasFailed ? 'disk pressure cannot be checked' : undefined);
    }
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { clock, collectOldest, logger, measureUsers } = this.#deps;
    while ((await this.#poll(signal)) !== undefined && (await collectOldest())) {
      logger.info('allocation garbage collected because of disk pressure');
    }
    const startMs = clock.monotonic();
    if (this.#shortage === undefined || startMs < this.#measureAtMs) return;
    const users = await measureUsers(signal);
    this.#measureAtMs = startMs + Math.max(MEASURE_INTERVAL_MS, (clock.monotonic() - startMs) / MAX_MEASURING_SHARE);
    // The pressure may have ended in the meantime.
    const shortage = await this.#poll(signal);
    if (shortage !== undefined) this.#reportLargest(users, shortage === 'space' ? 'bytes' : 'entries');
    if (shortage === 'space' && this.#options.failOversized) this.#failOversized(users);
  }

  async #poll(signal: AbortSignal): Promise<Shortage | undefined> {
    const { fingerprintStorage, onChange, usage } = this.#deps;
    const found = await abortable(usage(), signal);
    if (this.#update(found)) onChange();
    if (this.#shortage === undefined && found.availableBytes > HYSTERESIS * this.#offeredBytes) {
      this.#offeredBytes = found.availableBytes;
      await fingerprintStorage(signal);
    }
    return this.#shortage;
  }

  /** @returns whether the shortage has changed */
  #update(usage: Usage): boolean {
    const { logger } = this.#deps;
    const shortage = shortageOf(usage, this.#shortage, this.#options);
    if (shortage === this.#shortage) return false;
    this.#shortage = shortage;
    this.#largest = [];
    this.#measureAtMs = 0;
    const free = { free_mb: Math.floor(usage.availableBytes / MIB), free_inodes: usage.freeInodes ?? 'unknown' };
    if (shortage === undefined) logger.info('disk pressure has ended', free);
    else logger.warn('node is under disk pressure', { low_on: shortage, ...free });
    return true;
  }

  #reportLargest(users: readonly DiskUser[], by: 'bytes' | 'entries'): void {
    const largest = users
      .filter((user) => user[by] >= MIN_NAMED[by])
      .toSorted((a, b) => b[by] - a[by])
      .slice(0, NAMED_USERS);
    // Each description becomes one of the few events that a node keeps, so small changes are not reported.
    const isReported = (user: DiskUser): boolean =>
      this.#largest.some((old) => old.id === user.id && user[by] <= 2 * old[by] && old[by] <= 2 * user[by]);
    if (largest.length === this.#largest.length && largest.every(isReported)) return;
    this.#largest = largest;
    if (largest.length > 0) this.#deps.logger.warn('largest users of the disk', { users: formatUsers(largest) });
    this.#deps.onChange();
  }

  #failOversized(users: readonly DiskUser[]): void {
    const allocations = users.filter(({ kind }) => kind === 'allocation');
    const usedMbs = new Map(allocations.map(({ id, bytes }) => [id, Math.floor(bytes / MIB)]));
    const [worst] = this.#deps
      .runners()
      .map((runner) => ({
        runner,
        usedMb: usedMbs.get(runner.id) ?? 0,
        sizeMb: runner.group?.ephemeralDisk?.sizeMb ?? Infinity,
      }))
      .filter(({ usedMb, sizeMb }) => usedMb > sizeMb)
      .toSorted((a, b) => b.usedMb - b.sizeMb - (a.usedMb - a.sizeMb));
    // No other allocation fails while the files of the worst one wait for garbage collection.
    if (worst === undefined || worst.runner.isEnding || worst.runner.isTerminal) return;
    const { runner, usedMb, sizeMb } = worst;
    this.#deps.logger.warn('failing oversized allocation', { alloc_id: runner.id, used_mb: usedMb, size_mb: sizeMb });
    runner.fail(RUNNER_EVENTS.diskExceeded(usedMb, sizeMb));
  }
}

function shortageOf(
  { sizeBytes, availableBytes, inodesUsedPercent, freeInodes = Infinity }: Usage,
  current: Shortage | undefined,
  { minFreePercent, minFreeMb, minFreeInodes }: DiskPressureOptions,
): Shortage | undefined {
  const isLow = (resource: Shortage, freePercent: number, free: number, minFree: number): boolean => {
    const factor = resource === current ? HYSTERESIS : 1;
    return freePercent < factor * minFreePercent && free < factor * minFree;
  };
  if (sizeBytes > 0 && isLow('space', (100 * availableBytes) / sizeBytes, availableBytes, minFreeMb * MIB))
    return 'space';
  return isLow('inodes', 100 - inodesUsedPercent, freeInodes, minFreeInodes) ? 'inodes' : undefined;
}

const formatUsers = (users: readonly DiskUser[]): string =>
  [...groupBy(users, ({ kind }) => kind)]
    .map(([kind, some]) => `largest ${kind}s: ${some.map(formatUser).join(', ')}`)
    .join('; ');

function formatUser({ kind, id, bytes, entries, isPartial }: DiskUser): string {
  // Teams name their volumes, and a name must not pass for another notice in the description.
  const name = kind === 'allocation' ? id.slice(0, 8) : id.slice(0, MAX_NAME_LENGTH).replaceAll(/[^\w.[\]-]/g, '?');
  return `${name} (${isPartial ? 'at least ' : ''}${Math.floor(bytes / MIB)} MiB, ${entries} files)`;
}
