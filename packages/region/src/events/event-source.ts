import type { Commit, Mutation, RowIndexes, StateReader, Table } from '@steppe/state';
import type { StateEvent } from './state-event.js';
import { writtenRows } from './written-rows.js';

/** Derives the events of one table from its rows. Only management tokens can subscribe to a new topic. */
export interface EventSource<Topic extends string = string> {
  readonly table: string;
  /** Called with each mutation of any table as it is committed, for events that need more than their row. */
  observe?(mutation: Mutation, before: StateReader, after: StateReader): void;
  /** The events of the objects that a commit writes. */
  written(commit: Commit): readonly StateEvent<Topic>[];
  /** The event of a deleted object, with its last content. @param before - the state before the commit */
  deleted(mutation: Mutation, index: number, before: StateReader): StateEvent<Topic> | undefined;
}

/**
 * `<Topic>Upserted` and `<Topic>Deleted` events for the rows of a table without namespaces.
 * @param payloadKey - name of the object in the payload
 */
export function tableEvents<Topic extends string, Row extends RowIndexes>(
  Topic: Topic,
  table: Table<Row>,
  encode: (row: Row) => object,
  payloadKey: string = Topic,
): EventSource<Topic> {
  return rowEvents(Topic, table, (row) => ({ FilterKeys: null, Payload: { [payloadKey]: encode(row) } }));
}

/** Like {@link tableEvents}, with filter keys. */
export function rowEvents<Topic extends string, Row extends RowIndexes>(
  Topic: Topic,
  table: Table<Row>,
  content: (row: Row) => Pick<StateEvent<Topic>, 'FilterKeys' | 'Payload'>,
): EventSource<Topic> {
  const common = { Topic, Namespace: '' } as const;
  return {
    table: table.name,
    written: (commit) =>
      writtenRows(table, commit).map(({ mutation, row }) => ({
        ...common,
        Type: `${Topic}Upserted`,
        Key: mutation.key,
        Index: commit.index,
        ...content(row),
      })),
    deleted: ({ key }, index, before) => {
      const row = before.get(table, key);
      if (row === undefined) return undefined;
      return { ...common, Type: `${Topic}Deleted`, Key: key, Index: index, ...content(row) };
    },
  };
}
