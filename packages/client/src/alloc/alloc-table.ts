import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';
import type { RegionGuard } from '../region/region-guard.js';
import type { AllocRecord, AllocStore } from './alloc-record.js';
import type { AllocReporter } from './alloc-reporter.js';
import type { AllocRunner } from './alloc-runner.js';
import { RecordWriter } from './record-writer.js';

export interface AllocTableDeps {
  readonly store: AllocStore;
  readonly directories: Pick<AllocDirs, 'remove'>;
  readonly reporter: Pick<AllocReporter, 'digest' | 'forget'>;
  readonly region?: Pick<RegionGuard, 'release'> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Entry {
  runner: AllocRunner;
  readonly writer: RecordWriter;
  /** Whether it has to be fetched again: for its identity tokens after a restart, or because the state was replaced. */
  isStale: boolean;
}

/** `allocModifyIndex` by allocation id. */
export type AllocIndexes = Readonly<Record<string, number>>;

/** The runners of a node's allocations with their stored records, and tombstones for those that must not run again. */
export class AllocTable {
  readonly #deps: AllocTableDeps;
  readonly #entries = new Map<string, Entry>();
  /** `allocModifyIndex` by id. */
  readonly #tombstones = new Map<string, number>();
  readonly #removing = new Set<string>();

  constructor(deps: AllocTableDeps) {
    this.#deps = deps;
  }

  get size(): number {
    return this.#entries.size;
  }

  ids(): readonly string[] {
    return [...this.#entries.keys()];
  }

  runners(): readonly AllocRunner[] {
    return [...this.#entries.values()].map(({ runner }) => runner);
  }

  get(id: string): AllocRunner | undefined {
    return this.#entries.get(id)?.runner;
  }

  /** Whether the runner has been neither removed nor replaced. */
  isCurrent(runner: AllocRunner): boolean {
    return this.get(runner.id) === runner;
  }

  /** Adds a runner, or replaces the one with the same id, whose record it takes over. */
  put(runner: AllocRunner, { isStale }: { readonly isStale: boolean }): void {
    const { id } = runner;
    const existing = this.#entries.get(id);
    if (existing !== undefined) {
      existing.runner = runner;
      existing.isStale = isStale;
      return;
    }
    const record = (): AllocRecord => ({ ...entry.runner.record, acknowledged: this.#deps.reporter.digest(id) });
    const entry: Entry = { runner, writer: new RecordWriter(record, this.#deps), isStale };
    this.#entries.set(id, entry);
  }

  /** Resolves when the record of an allocation is stored, or the attempt has failed. */
  save(id: string): Promise<void> {
    return this.#entries.get(id)?.writer.save() ?? Promise.resolve();
  }

  /** The writers of the current records. */
  writers(): readonly RecordWriter[] {
    return [...this.#entries.values()].map(({ writer }) => writer);
  }

  /** Ids of the allocations that have to be fetched. */
  outdated(allocs: AllocIndexes): readonly string[] {
    return Object.entries(allocs)
      .filter(([id, index]) => {
        // The servers cannot decode this allocation, so they could not send it.
        if (index < 0) return false;
        const entry = this.#entries.get(id);
        if (entry === undefined) return (this.#tombstones.get(id) ?? -1) < index;
        return entry.isStale || entry.runner.assigned.allocation.allocModifyIndex < index;
      })
      .map(([id]) => id);
  }

  markFetched(id: string): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined) entry.isStale = false;
  }

  /** Makes every allocation count as outdated, whatever its index. */
  invalidate(): void {
    this.pruneTombstones({});
    for (const entry of this.#entries.values()) entry.isStale = true;
  }

  addTombstone(id: string, allocModifyIndex: number): void {
    this.#tombstones.set(id, allocModifyIndex);
  }

  hasTombstone(id: string): boolean {
    return this.#tombstones.has(id);
  }

  /** Drops the tombstones of allocations that the servers no longer list. */
  pruneTombstones(listed: AllocIndexes): void {
    for (const id of this.#tombstones.keys()) {
      if (Object.hasOwn(listed, id)) continue;
      this.#tombstones.delete(id);
      this.#deps.reporter.forget(id);
    }
  }

  isRemoving(id: string): boolean {
    return this.#removing.has(id);
  }

  /** Removes an allocation that the servers still list, and leaves a tombstone. */
  async discard(runner: AllocRunner): Promise<void> {
    this.addTombstone(runner.id, runner.assigned.allocation.allocModifyIndex);
    await this.remove(runner);
  }

  /** Removes an allocation with its directory and record. Never rejects. */
  async remove(runner: AllocRunner): Promise<void> {
    const entry = this.#entries.get(runner.id);
    if (entry?.runner !== runner) return;
    const { directories, logger, region, reporter, store } = this.#deps;
    this.#entries.delete(runner.id);
    this.#removing.add(runner.id);
    reporter.forget(runner.id);
    try {
      // Waits for a save in progress, which would otherwise create the record again.
      await entry.writer.close();
      await directories.remove(runner.id);
      await store.remove(runner.id);
      region?.release(runner.id);
      logger.info('allocation removed', { alloc_id: runner.id });
    } catch (error) {
      logger.warn('failed to remove allocation', { alloc_id: runner.id, error: errorMessage(error) });
    }
    this.#removing.delete(runner.id);
  }
}
