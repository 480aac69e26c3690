import { encodeJson, errorMessage, isUuid, JsonSnapshot } from '@steppe/domain';
import type { Logger } from '@steppe/runtime';
import { closeSync, fsync, openSync, renameSync, writeFileSync } from 'node:fs';
import { mkdir, readFile, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { AllocRecord, AllocStore } from './alloc-record.js';
import { withNewerFields } from './stored-job.js';

/** Version of the file format; changes with the layout. */
const FORMAT = 1;
const SUFFIX = '.json';

const flush = promisify(fsync);

/** Stores each allocation in a file that only its owner may read, and replaces it atomically. */
export class FileAllocStore implements AllocStore {
  readonly #folder: string;
  readonly #logger: Logger;
  /** Allocations and jobs as JSON. They stay the same while the state of the tasks changes. */
  readonly #encoded = new WeakMap<object, JsonSnapshot>();

  constructor(folder: string, { logger }: { readonly logger: Logger }) {
    this.#folder = folder;
    this.#logger = logger;
  }

  async load(): Promise<readonly AllocRecord[]> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const names = await readdir(this.#folder);
    const records = await Promise.all(names.filter((name) => name.endsWith(SUFFIX)).map((name) => this.#read(name)));
    return records.filter((record) => record !== undefined);
  }

  async save(record: AllocRecord): Promise<void> {
    const file = this.#file(record.allocation.id);
    const draft = `${file}.new`;
    const [allocation, job] = [this.#encode(record.allocation), this.#encode(record.job)];
    const text = encodeJson({ format: FORMAT, ...record, allocation, job });
    // Only the flush waits for the disk. Handing the other steps to a thread would take longer than the steps.
    const descriptor = openSync(draft, 'w', 0o600);
    try {
      writeFileSync(descriptor, text);
      await flush(descriptor);
    } finally {
      closeSync(descriptor);
    }
    renameSync(draft, file);
  }

  async remove(allocId: string): Promise<void> {
    await rm(this.#file(allocId), { force: true });
  }

  #encode(value: object): JsonSnapshot {
    const encoded = this.#encoded.get(value) ?? new JsonSnapshot(value);
    this.#encoded.set(value, encoded);
    return encoded;
  }

  async #read(name: string): Promise<AllocRecord | undefined> {
    try {
      const { format, ...record } = JSON.parse(await readFile(join(this.#folder, name), 'utf8')) as AllocRecord & {
        readonly format: number;
      };
      if (format !== FORMAT) throw new Error(`unknown format ${format}`);
      if (`${record.allocation.id}${SUFFIX}` !== name || record.job.id !== record.allocation.jobId) {
        throw new Error('it does not belong to this allocation');
      }
      return { ...record, job: withNewerFields(record.job) };
    } catch (error) {
      this.#logger.warn('failed to read allocation record; fetching the allocation from the servers again', {
        file: name,
        error: errorMessage(error),
      });
      return undefined;
    }
  }

  #file(allocId: string): string {
    if (!isUuid(allocId)) throw new Error(`not the id of an allocation: ${JSON.stringify(allocId)}`);
    return join(this.#folder, `${allocId}${SUFFIX}`);
  }
}

/** Used by agents without persistent state. */
export const noAllocStore: AllocStore = {
  load: () => Promise.resolve([]),
  save: () => Promise.resolve(),
  remove: () => Promise.resolve(),
};
