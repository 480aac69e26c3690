import { isUuid } from '@steppe/domain';
import { decodeValue, JSON_OBJECT } from '@steppe/domain/decoding/internal';
import type { Logger } from '@steppe/runtime';
import { makeDirectoryDurably, replaceFile } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import * as v from 'valibot';
import { keepUnreadable, readRecordFile } from '../../host/record-file.js';
import { listNames } from '../../host/text-reader.js';
import { CNI_CONFIG } from './cni-config.js';

const RECORD = v.object({
  format: v.literal(1),
  allocId: v.string(),
  state: v.picklist(['adding', 'attached', 'releasing']),
  /** Has only the plugins that are owed a `DEL`. */
  config: CNI_CONFIG,
  path: v.string(),
  args: v.string(),
  portMappings: v.array(JSON_OBJECT),
  /** Tells the namespace from a later one at the same path. */
  namespaceId: v.string(),
  /** The output of the last plugin that has succeeded. */
  result: v.optional(JSON_OBJECT),
  /** The plugin that was started last. It outlives an agent that is killed. */
  process: v.optional(v.object({ pid: v.number(), start: v.string(), boot: v.optional(v.string()) })),
  /** Failed attempts to release it. */
  failures: v.number(),
});
/** All that a `DEL` needs, because the configuration file and the allocation may be gone by then. */
export type CniRecord = v.InferOutput<typeof RECORD>;

/** One file for each attachment. What cannot be written is still known to this process. */
export class CniRecords {
  readonly #directory: string | undefined;
  readonly #logger: Logger;
  readonly #known = new Map<string, CniRecord>();

  constructor(directory: string | undefined, logger: Logger) {
    this.#directory = directory;
    this.#logger = logger;
  }

  async listIds(): Promise<readonly string[]> {
    const names = this.#directory === undefined ? [] : await listNames(this.#directory).catch(() => []);
    return [...new Set([...this.#known.keys(), ...names.map((name) => basename(name, '.json')).filter(isUuid)])];
  }

  async read(allocId: string): Promise<CniRecord | undefined> {
    if (this.#directory === undefined || this.#known.has(allocId)) return this.#known.get(allocId);
    const file = join(this.#directory, `${allocId}.json`);
    try {
      return decodeValue(RECORD, await readRecordFile(file));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT') return undefined;
      if (code !== undefined) throw error;
      const fields = { alloc_id: allocId, file: await keepUnreadable(file), error: errorMessage(error) };
      this.#logger.warn('the record of a CNI attachment is unreadable; its address may stay leased', fields);
      await this.remove(allocId);
      return undefined;
    }
  }

  async save(record: CniRecord): Promise<void> {
    this.#known.set(record.allocId, record);
    if (this.#directory === undefined) return;
    await makeDirectoryDurably(this.#directory, 0o700);
    await replaceFile(join(this.#directory, `${record.allocId}.json`), JSON.stringify(record), { mode: 0o600 });
  }

  async remove(allocId: string): Promise<void> {
    if (this.#directory !== undefined) await rm(join(this.#directory, `${allocId}.json`), { force: true });
    this.#known.delete(allocId);
  }
}
