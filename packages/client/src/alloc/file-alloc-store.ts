import { isUuid } from '@steppe/domain';
import type { Logger, Metrics } from '@steppe/runtime';
import { makeDirectoryDurably, replaceFile, syncDirectory } from '@steppe/runtime/internal';
import { encodeJson, errorMessage, JsonSnapshot } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Batches } from '../alloc-fs/batches.js';
import { keepUnreadable, readRecordFile } from '../host/record-file.js';
import { CLIENT_METRICS } from '../metrics.js';
import type { AllocRecord, AllocStore } from './alloc-record.js';
import { decodeAllocRecord, FORMAT } from './stored-alloc-record.js';

const SUFFIX = '.json';

const UNFINISHED = `${SUFFIX}.new`;

interface FileAllocStoreDeps {
  readonly logger: Logger;
  readonly metrics?: Metrics;
  /** Flushes the entries of a directory. */
  readonly flush?: (directory: string) => Promise<void>;
}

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
  /** The length of each record whose latest save has succeeded, by allocation id. */
  readonly #flushed = new Map<string, number>();
  /** Records that are renamed during one flush of the directory share the next. */
  readonly #flushes: Batches<string>;

  constructor(directory: string, { logger, metrics, flush = syncDirectory }: FileAllocStoreDeps) {
    this.#directory = directory;
    this.#logger = logger;
    this.#metrics = metrics;
    this.#flushes = new Batches({ collect: async () => undefined, run: () => flush(directory) });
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
    const { id } = record.allocation;
    const file = this.#file(id);
    if (this.#uncopied.has(id)) await this.#keepCopy(id);
    const [allocation, job] = [this.#encode(record.allocation), this.#encode(record.job)];
    const text = encodeJson({ format: FORMAT, ...record, allocation, job });
    // A starting task saves an unchanged record only to wait for earlier saves, so the write can be skipped. The file
    // is read first, so that a save still repairs a corrupt one.
    if (this.#flushed.get(id) === text.length && hasContent(file, text)) return;
    this.#flushed.delete(id);
    // Each task start waits for several of these writes, and blocks on this disk anyway.
    await replaceFile(file, text, { mayBlock: true, flush: 'file' });
    const failure = await this.#flushes.add(id);
    if (failure !== undefined) throw failure as Error;
    this.#flushed.set(id, text.length);
  }

  async remove(allocId: string): Promise<void> {
    if (this.#uncopied.has(allocId)) await this.#keepCopy(allocId);
    this.#flushed.delete(allocId);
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

function hasContent(file: string, text: string): boolean {
  try {
    return readFileSync(file, 'utf8') === text;
  } catch {
    return false;
  }
}

/** Used by agents without persistent state. */
export const noAllocStore: AllocStore = {
  load: () => Promise.resolve([]),
  unreadable: () => [],
  save: () => Promise.resolve(),
  remove: () => Promise.resolve(),
};
