/**
 * One change to one row, as stored in the log. `createIndex` is that of the replaced row, or 0 for a new row, whose
 * create index is the commit's own.
 */
export type Mutation =
  | {
      readonly op: 'put';
      readonly table: string;
      readonly key: string;
      /** The row as its table's codec encodes it, without the indexes. */
      readonly value: string;
      readonly createIndex: number;
    }
  | { readonly op: 'delete'; readonly table: string; readonly key: string };

/** An entry of the ordered log: changes that are committed together. No row occurs twice. */
export interface Commit {
  /** Greater than the index of every earlier commit. */
  readonly index: number;
  readonly mutations: readonly Mutation[];
}

/** A row as it is stored. */
export interface StoredRow {
  readonly key: string;
  readonly value: string;
  readonly createIndex: number;
  readonly modifyIndex: number;
  /** Whether the source could not decode it either. A restore accepts an undecodable row only if this is set. */
  readonly isUnreadable?: boolean;
}

/** A stored row that its table cannot decode. It stays in the storage and in snapshots as it is. */
export interface UnreadableRow extends StoredRow {
  readonly table: string;
  /** Never includes the row's content. */
  readonly reason: string;
}

/** The whole state at one index. */
export interface StateImage {
  readonly index: number;
  /** Tables by name; a table that never had a row may be missing. */
  readonly tables: ReadonlyMap<string, TableImage>;
}

export interface TableImage {
  /** Index of the newest commit that changed the table. */
  readonly index: number;
  /** In no particular order. */
  readonly rows: readonly StoredRow[];
}

/** An empty state has index 1, so that index 0 always means that a caller has seen nothing yet. */
export const FIRST_INDEX = 1;

export const EMPTY_IMAGE: StateImage = Object.freeze({ index: FIRST_INDEX, tables: new Map() });

/** Approximate size of a mutation in the log, in bytes. */
export function mutationBytes(mutation: Mutation): number {
  const value = mutation.op === 'put' ? Buffer.byteLength(mutation.value) : 0;
  return mutation.table.length + Buffer.byteLength(mutation.key) + value + 32;
}
