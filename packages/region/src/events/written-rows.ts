import { runSync, type Steps } from '@steppe/runtime/internal';
import type { Commit, Mutation, RowIndexes, StateReader, Table } from '@steppe/state';
import { readRow } from '@steppe/state/internal';

/** A row that a commit writes, and its mutation. */
export interface WrittenRow<Row> {
  readonly mutation: Mutation;
  readonly row: Row;
}

/** The readable rows that a commit writes to a table. */
export function writtenRows<Row extends RowIndexes>(table: Table<Row>, commit: Commit): readonly WrittenRow<Row>[] {
  return runSync(writtenRowSteps(table, commit));
}

/**
 * {@link writtenRows} in steps.
 * @param state - rows that have not changed since the commit are taken from it, which saves decoding them
 */
export function* writtenRowSteps<Row extends RowIndexes>(
  table: Table<Row>,
  { index, mutations }: Commit,
  state?: StateReader,
): Steps<readonly WrittenRow<Row>[]> {
  const rows: WrittenRow<Row>[] = [];
  const later = state !== undefined && state.index >= index ? state : undefined;
  for (const mutation of mutations) {
    if (mutation.op === 'delete' || mutation.table !== table.name) continue;
    const { key, value, createIndex } = mutation;
    const stored = later?.get(table, key);
    // An unreadable row may have a placeholder.
    if (stored?.modifyIndex === index && later?.unreadable(table).has(key) !== true) {
      rows.push({ mutation, row: stored });
    } else {
      try {
        const row = readRow(table, { key, value, createIndex: createIndex || index, modifyIndex: index });
        rows.push({ mutation, row });
      } catch {
        // The store reports the row.
      }
    }
    yield;
  }
  return rows;
}

/** Whether the latest commit that changed a row also created it. */
export const isNew = ({ createIndex, modifyIndex }: RowIndexes): boolean => createIndex === modifyIndex;
