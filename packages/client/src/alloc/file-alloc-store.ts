import { isUuid } from '@steppe/domain';
import type { Logger, Metrics } from '@steppe/runtime';
import { makeDirectoryDurably, replaceFile } from '@steppe/runtime/internal';
import { encodeJson, errorMessage, JsonSnapshot } from '@steppe/values';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { keepUnreadable, readRecordFile } from '../host/record-file.js';
import { CLIENT_METRICS } from '../metrics.js';
import type { AllocRecord, AllocStore } from './alloc-record.js';
import { decodeAllocRecord, FORMAT } from './stored-alloc-record.js';

const SUFFIX = '.json';

const UNFINISHED = `${SUFFIX}.new`;

/** Stores each allocation in a file that only its owner may read, and replaces it atomically. */
export class FileAllocStore implements AllocStore {
  readonly #directory: string;
  readonly #logger: Logger;
  readonly #metrics: Metrics | undefined;
  /** Allocations and jobs as JSON. They stay the same while the state of the tasks changes. */
  readonly #encoded = new WeakMap<object, JsonSnapshot>();
  /** Why records could not be read, by allocation id. */
  readonly #unreadable = new Map<string, string>();
  /** Unreadable records without a copy yet, by allocation id. */
  readonly #uncopied = new Set<string>();

  constructor(directory: string, { logger, metrics }: { readonly logger: Logger; readonly metrics?: Metrics }) {
    this.#directory = directory;
    this.#logger = logger;
    this.#metrics = metrics;
  }

  async load(): Promise<readonly AllocRecord[]> {
    await makeDirectoryDurably(this.#directory, 0o700);
    this.#unreadable.clear();
    const names = await readdir(this.#directory);
    // After a crash, an allocation may never be saved again, which would leave its temporary file forever.
    await Promise.allSettled(
      names.filter((name) => name.endsWith(UNFINISHED)).map((name) => rm(join(this.#directory, name))),
    );
    const records = await Promise.all(names.filter((name) => name.endsWith(SUFFIX)).map((name) => this.#read(name)));
    if (this.#unreadable.size > 0) this.#metrics?.setGauge(CLIENT_METRICS.unreadableRecords, this.#unreadable.size);
    return records.filter((record) => record !== undefined);
  }

  unreadable(): readonly { readonly id: string; readonly reason: string }[] {
    return Array.from(this.#unreadable, ([id, reason]) => ({ id, reason }));
  }

  async save(record: AllocRecord): Promise<void> {
    const file = this.#file(record.allocation.id);
    if (this.#uncopied.has(record.allocation.id)) await this.#keepCopy(record.allocation.id);
    const [allocation, job] = [this.#encode(record.allocation), this.#encode(record.job)];
    const text = encodeJson({ format: FORMAT, ...record, allocation, job });
    // Each task start waits for several of these writes, and blocks on this disk anyway.
    await replaceFile(file, text, { mayBlock: true });
  }

  async remove(allocId: string): Promise<void> {
    if (this.#uncopied.has(allocId)) await this.#keepCopy(allocId);
    await rm(this.#file(allocId), { force: true });
  }

  #encode(value: object): JsonSnapshot {
    const encoded = this.#encoded.get(value) ?? new JsonSnapshot(value);
    this.#encoded.set(value, encoded);
    return encoded;
  }

  async #read(name: string): Promise<AllocRecord | undefined> {
    const file = join(this.#directory, name);
    const id = name.slice(0, -SUFFIX.length);
    try {
      const record = decodeAllocRecord(await readRecordFile(file));
      if (record.allocation.id !== id) throw new Error('it belongs to another allocation');
      return record;
    } catch (error) {
      const reason = errorMessage(error);
      this.#unreadable.set(id, reason);
      this.#logger.error('failed to read allocation record; fetching the allocation from the servers again', {
        file,
        error: reason,
        copy: await this.#keepCopy(id).catch((failure: unknown) => `failed: ${errorMessage(failure)}`),
      });
      return undefined;
    }
  }

  /** If this fails, for example on a full disk, saving and removing try again first. @returns the path of the copy */
  async #keepCopy(id: string): Promise<string> {
    this.#uncopied.add(id);
    const copy = await keepUnreadable(join(this.#directory, `${id}${SUFFIX}`));
    this.#uncopied.delete(id);
    return copy;
  }

  #file(allocId: string): string {
    if (!isUuid(allocId)) throw new Error(`invalid allocation id: ${JSON.stringify(allocId)}`);
    return join(this.#directory, `${allocId}${SUFFIX}`);
  }
}

/** Used by agents without persistent state. */
export const noAllocStore: AllocStore = {
  load: () => Promise.resolve([]),
  save: () => Promise.resolve(),
  remove: () => Promise.resolve(),
};
