import { errorMessage } from '@steppe/domain';
import type { Logger } from '@steppe/runtime';
import { replaceFile } from '@steppe/runtime/internal';
import { copyFile, readFile } from 'node:fs/promises';

/** A node's stored record of its region. */
export interface RegionRecord {
  /** Empty, like `epoch`, until the node has met a server that has one. */
  readonly id: string;
  readonly epoch: string;
  /** Highest `allocModifyIndex` that the node has acted on in this epoch. */
  readonly index: number;
  /** Epochs that the node has left, or found rolled back. Their index may grow past `index`, but they stay outdated. */
  readonly outdated: readonly string[];
  /** Ids that the node has given up. A restore of one of them is a decision to go back. */
  readonly formerIds: readonly string[];
  /** Allocations that the node had when the state was replaced, and that the new state does not list. */
  readonly retained: readonly string[];
}

export const NO_REGION: RegionRecord = { id: '', epoch: '', index: 0, outdated: [], formerIds: [], retained: [] };

export interface RegionRecordStore {
  /** `undefined` if there is no record yet. Never rejects. */
  load(): Promise<RegionRecord | 'unreadable' | undefined>;
  save(record: RegionRecord): Promise<void>;
}

/** For agents that keep nothing across a restart. */
export const noRegionStore: RegionRecordStore = { load: async () => undefined, save: async () => undefined };

const FORMAT = 1;

export class FileRegionStore implements RegionRecordStore {
  readonly #file: string;
  readonly #logger: Logger;

  constructor(file: string, { logger }: { readonly logger: Logger }) {
    this.#file = file;
    this.#logger = logger;
  }

  async load(): Promise<RegionRecord | 'unreadable' | undefined> {
    try {
      return decode(JSON.parse(await readFile(this.#file, 'utf8')));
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

function decode(stored: unknown): RegionRecord {
  const { format, id, epoch, index, outdated, formerIds, retained } = Object(stored) as Readonly<
    Record<string, unknown>
  >;
  if (format !== FORMAT) throw new Error(`unknown format ${JSON.stringify(format)}`);
  const hasIdentity = typeof id === 'string' && typeof epoch === 'string' && typeof index === 'number';
  if (!hasIdentity || !isStrings(outdated) || !isStrings(formerIds) || !isStrings(retained))
    throw new Error('a field is missing or invalid');
  return { id, epoch, index, outdated, formerIds, retained };
}

const isStrings = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((item) => typeof item === 'string');
