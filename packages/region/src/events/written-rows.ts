import type { Commit, Mutation, RowIndexes, Table } from '@steppe/state';
import { readRow } from '@steppe/state';

/** A row that a commit writes, and its mutation. */
export interface WrittenRow<Row> {
  readonly mutation: Mutation;
  readonly row: Row;
}

/** The readable rows that a commit writes to a table. */
export function writtenRows<Row extends RowIndexes>(
  table: Table<Row>,
  { index, mutations }: Commit,
): readonly WrittenRow<Row>[] {
  return mutations.flatMap((mutation) => {
    if (mutation.op === 'delete' || mutation.table !== table.name) return [];
    const { key, value, createIndex } = mutation;
    try {
      return [{ mutation, row: readRow(table, { key, value, createIndex: createIndex || index, modifyIndex: index }) }];
    } catch {
      // The store reports the row.
      return [];
    }
  });
}

/** Whether the latest commit that changed a row also created it. */
export const isNew = ({ createIndex, modifyIndex }: RowIndexes): boolean => createIndex === modifyIndex;
