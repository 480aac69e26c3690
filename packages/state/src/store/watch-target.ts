import type { RowIndexes, Table, TableIndex } from '../table/table.js';

/** The rows that a caller waits for: those of the first of `key`, `where`, `prefix` and `namespace`, or else all. */
export interface WatchTarget<Row extends RowIndexes = RowIndexes> {
  readonly table: Table<Row>;
  /** Primary key of a single row. */
  readonly key?: string;
  /** Selects the rows that have a value in a secondary index. */
  readonly where?: { readonly index: string; readonly value: string };
  /** Selects the rows whose keys begin with it. */
  readonly prefix?: string;
  /** Selects the rows whose field `namespace` has this value. */
  readonly namespace?: string;
  /**
   * Whether a change wakes the caller; default: always. A row that is absent or not selected is `undefined`. Must not
   * throw. Runs once per change for all callers that pass the same function.
   */
  matters?(this: void, before: Row | undefined, after: Row | undefined): boolean;
  /**
   * Names `matters`; equal names in a table must mean equal predicates. The store then keeps running it between waits,
   * so that a wait does not end at once for an earlier change that did not matter. Not used with `key` or `prefix`.
   */
  readonly mattersName?: string;
  /** Index of the last update of a row that mattered; default: its `modifyIndex`. Not used with `namespace`. */
  rowIndex?(this: void, row: Row): number;
}

const NO_VALUES: readonly string[] = [];

/** The values of a row in a secondary index; none for an absent row. */
export function valuesOf(index: TableIndex<RowIndexes>, row: RowIndexes | undefined): readonly string[] {
  const found = (row === undefined ? undefined : index.values(row)) ?? NO_VALUES;
  return typeof found === 'string' ? [found] : found;
}

/** Namespaces as an index that every table has. */
export const BY_NAMESPACE: TableIndex<RowIndexes> = {
  values: (row) => ('namespace' in row && typeof row.namespace === 'string' ? row.namespace : undefined),
};
