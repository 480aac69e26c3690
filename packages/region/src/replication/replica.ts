import type { Logger } from '@steppe/runtime';
import type { RowIndexes, StateReader, StateStore, StateTransaction, Table, Unindexed } from '@steppe/state';
import { writeInBatches } from '../scheduling/write-in-batches.js';

/** The result of a read in another region, and the index for the next blocking query. */
export interface RegionRead {
  readonly value: unknown;
  readonly index: number;
}

/** Reads lists from another region. */
export interface RegionSource {
  /** @param path - path of the list in the other region's API, with its query */
  get(path: string, signal: AbortSignal): Promise<RegionRead>;
  /** @throws an `Error` unless the token may read everything in the other region */
  demandManagement(signal: AbortSignal): Promise<void>;
}

/** Describes rows that are replicated to every region. */
export interface SharedRows<Row extends RowIndexes> {
  /** Their name in log messages. */
  readonly what: string;
  readonly table: Table<Row>;
  readonly listPath: string;
  readonly decode: (value: unknown) => Row;
  /** Path of a complete row by its key; `undefined` if the list contains complete rows. */
  readonly fetchPath: ((key: string) => string) | undefined;
  /** A hash of the row's content, to compare rows. */
  readonly hashOf: (row: Row) => string;
  /** Whether a row is global; other rows are left alone. */
  readonly isShared: (row: Row) => boolean;
  /** Whether this region still uses the row with this key, so that it must not be deleted. */
  readonly isUsed: (reader: StateReader, key: string) => boolean;
  /** Deletes what would not fit into the transaction of `onDelete`, in batches that each check `isUnused`. */
  readonly beforeDelete?: (state: StateStore, key: string, isUnused: (reader: StateReader) => boolean) => Promise<void>;
  /** Deletes what belongs to a row, in the same transaction. */
  readonly onDelete?: (tx: StateTransaction, key: string) => void;
}

export interface ReplicaDeps {
  /** The authoritative region. */
  readonly source: RegionSource;
  readonly state: StateStore;
  readonly logger: Logger;
}

/** Rows written in one transaction; small enough for every storage engine. */
const BATCH = 100;

/** A copy of another region's rows. */
export interface Replica {
  readonly what: string;
  /** Waits for changes after an index and applies them. @returns the new index */
  copy(after: number, deps: ReplicaDeps, signal: AbortSignal): Promise<number>;
}

/** Writes rows that differ from the other region, and deletes rows that no longer exist there. */
export class TableReplica<Row extends RowIndexes> implements Replica {
  readonly what: string;
  readonly #shared: SharedRows<Row>;

  constructor(shared: SharedRows<Row>) {
    this.what = shared.what;
    this.#shared = shared;
  }

  async copy(after: number, deps: ReplicaDeps, signal: AbortSignal): Promise<number> {
    const { table, listPath, decode, hashOf, isShared } = this.#shared;
    const { source, state, logger } = deps;
    const { value, index } = await source.get(`${listPath}?index=${after}`, signal);
    if (!Array.isArray(value)) throw new Error(`${listPath}: not a list`);
    const byKey = (rows: readonly Row[]): ReadonlyMap<string, Row> =>
      new Map(rows.filter(isShared).map((row) => [table.key(row), row]));
    const theirs = byKey(value.map(decode));
    const ours = byKey(state.snapshot().rows(table));
    const isSame = (one: Row, other: Row | undefined): boolean => other !== undefined && hashOf(one) === hashOf(other);
    const changed = [...theirs.values()].filter((row) => !isSame(row, ours.get(table.key(row))));
    const gone = [...ours.keys()].filter((key) => !theirs.has(key));
    // A restricted token does not see every row, so missing rows are only deleted if the token is a management token.
    if (gone.length > 0) await source.demandManagement(signal);
    const deleted = await this.#delete(gone, deps);
    await this.#put(changed, deps, signal);
    if (deleted + changed.length > 0) {
      logger.info('replicated', { what: this.what, changed: changed.length, deleted });
    }
    // An index that went backwards restarts the replication.
    return index < after ? 0 : index;
  }

  async #put(rows: readonly Row[], { source, state }: ReplicaDeps, signal: AbortSignal): Promise<void> {
    const { table, fetchPath, decode } = this.#shared;
    for (const batch of batches(rows)) {
      const whole: Unindexed<Row>[] = [];
      for (const row of batch) {
        whole.push(fetchPath === undefined ? row : decode((await source.get(fetchPath(table.key(row)), signal)).value));
      }
      await writeInBatches(whole, async (part, options) => {
        const { index } = await state.transact((tx) => {
          for (const row of part) tx.put(table, row);
        }, options);
        return index;
      });
    }
  }

  /** @returns the number of deleted rows */
  async #delete(keys: readonly string[], { state, logger }: ReplicaDeps): Promise<number> {
    const { table, isUsed, beforeDelete, onDelete } = this.#shared;
    const kept: string[] = [];
    for (const key of keys) await beforeDelete?.(state, key, (reader) => !isUsed(reader, key));
    await writeInBatches(
      keys,
      async (batch, options) => {
        const { index, value: used } = await state.transact((tx) => {
          const needed = new Set(batch.filter((key) => isUsed(tx, key)));
          for (const key of batch.filter((each) => !needed.has(each))) {
            tx.delete(table, key);
            onDelete?.(tx, key);
          }
          return needed;
        }, options);
        kept.push(...used);
        return index;
      },
      BATCH,
    );
    // Rows that were kept are checked again when the list changes or the blocking query times out.
    if (kept.length > 0) logger.warn('kept rows still used in this region', { what: this.what, names: kept });
    return keys.length - kept.length;
  }
}

function batches<T>(items: readonly T[]): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(items.length / BATCH) }, (_, i) => items.slice(i * BATCH, (i + 1) * BATCH));
}
