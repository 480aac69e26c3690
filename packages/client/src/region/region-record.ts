import { decodeJson } from '@steppe/domain/decoding/internal';
import type { Logger } from '@steppe/runtime';
import { replaceFile } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { copyFile, readFile } from 'node:fs/promises';
import * as v from 'valibot';

const IDS = v.pipe(v.array(v.string()), v.readonly());

const REGION_RECORD = v.object({
  /** Empty, like `epoch`, until the node has met a server that has one. */
  id: v.string(),
  epoch: v.string(),
  /** Highest `allocModifyIndex` that the node has acted on in this epoch. */
  index: v.number(),
  /** Epochs that the node has left, or found rolled back. Their index may grow past `index`, but they stay outdated. */
  outdated: IDS,
  /** Ids that the node has given up. A restore of one of them is a decision to go back. */
  formerIds: IDS,
  /** Allocations that the servers do not list, and that nobody has ordered the node to remove. */
  retained: IDS,
  /** The last commit that the node has seen in this epoch. */
  position: v.optional(v.object({ term: v.string(), index: v.number() })),
  /** The machine that the servers have last accepted with this record. */
  machine: v.optional(v.string()),
});
/** A node's stored record of its region. */
export type RegionRecord = Readonly<v.InferOutput<typeof REGION_RECORD>>;

export const NO_REGION: RegionRecord = { id: '', epoch: '', index: 0, outdated: [], formerIds: [], retained: [] };

export interface RegionRecordStore {
  /** `undefined` if there is no record yet. Never rejects. */
  load(): Promise<RegionRecord | 'unreadable' | undefined>;
  save(record: RegionRecord): Promise<void>;
}

/** For agents that keep nothing across a restart. */
export const noRegionStore: RegionRecordStore = { load: async () => undefined, save: async () => undefined };

const FORMAT = 1;
const REGION_FILE = v.object({
  format: v.literal(FORMAT, ({ received }) => `unknown format ${received}`),
  ...REGION_RECORD.entries,
});

export class FileRegionStore implements RegionRecordStore {
  readonly #file: string;
  readonly #logger: Logger;

  constructor(file: string, { logger }: { readonly logger: Logger }) {
    this.#file = file;
    this.#logger = logger;
  }

  async load(): Promise<RegionRecord | 'unreadable' | undefined> {
    try {
      const { format: _, ...record } = decodeJson(REGION_FILE, await readFile(this.#file, 'utf8'));
      return record;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      this.#logger.error('failed to read region record', { file: this.#file, error: errorMessage(error) });
      await copyFile(this.#file, `${this.#file}.unreadable`).catch(() => undefined);
      return 'unreadable';
    }
  }

  async save(record: RegionRecord): Promise<void> {
    await replaceFile(this.#file, JSON.stringify({ format: FORMAT, ...record }));
  }
}
