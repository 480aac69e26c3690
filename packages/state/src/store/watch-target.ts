import type { RowIndexes, Table, TableIndex } from '../table/table.js';

/** The rows that a caller waits for: those of the first of `key`, `where` and `prefix`, or else the whole table. */
export interface WatchTarget<Row extends RowIndexes = RowIndexes> {
  readonly table: Table<Row>;
  /** Primary key of a single row. */
  readonly key?: string;
  /** Selects the rows that have a value in a secondary index. */
  readonly where?: { readonly index: string; readonly value: string };
  /** Selects the rows whose keys begin with it. */
  readonly prefix?: string;
  /**
   * Whether an update of a selected row wakes the caller; default: always. Rows that come or go always do. Must not
   * throw. Runs once per change for all callers that pass the same function.
   */
  matters?(this: void, before: Row, after: Row): boolean;
  /** Index of the last update of a row that mattered; default: its `modifyIndex`. */
  rowIndex?(this: void, row: Row): number;
}

const NO_VALUES: readonly string[] = [];

/** The values of a row in a secondary index; none for an absent row. */
export function valuesOf(index: TableIndex<RowIndexes>, row: RowIndexes | undefined): readonly string[] {
  const found = (row === undefined ? undefined : index.values(row)) ?? NO_VALUES;
  return typeof found === 'string' ? [found] : found;
}
