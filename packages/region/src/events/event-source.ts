import type { Commit, Mutation, RowIndexes, StateReader, Table } from '@steppe/state';
import type { StateEvent } from './state-event.js';
import { writtenRows } from './written-rows.js';

/** Derives the events of one table from its rows. Only management tokens can subscribe to a new topic. */
export interface EventSource {
  readonly table: string;
  /** The events of the objects that a commit writes. */
  written(commit: Commit): readonly StateEvent[];
  /** The event of a deleted object, with its last content. @param before - the state before the commit */
  deleted(mutation: Mutation, index: number, before: StateReader): StateEvent | undefined;
}

/** `<Topic>Upserted` and `<Topic>Deleted` events for the rows of a table without namespaces. */
export function tableEvents<Row extends RowIndexes>(
  Topic: string,
  table: Table<Row>,
  encode: (row: Row) => object,
): EventSource {
  const common = { Topic, Namespace: '', FilterKeys: null } as const;
  return {
    table: table.name,
    written: (commit) =>
      writtenRows(table, commit).map(({ mutation, row }) => ({
        ...common,
        Type: `${Topic}Upserted`,
        Key: mutation.key,
        Index: commit.index,
        Payload: { [Topic]: encode(row) },
      })),
    deleted: ({ key }, index, before) => {
      const row = before.get(table, key);
      if (row === undefined) return undefined;
      return { ...common, Type: `${Topic}Deleted`, Key: key, Index: index, Payload: { [Topic]: encode(row) } };
    },
  };
}
