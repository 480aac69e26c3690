import { expect, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { fields } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import type { StateImage } from '../change/commit.js';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineRenamedTable } from '../table/renamed-table.js';
import { defineTable, type RowIndexes, type Table } from '../table/table.js';
import { orphanedTables } from './orphaned-tables.js';
import { EngineStateStore } from './state-store.js';

interface Row extends RowIndexes {
  readonly id: string;
  readonly size?: number;
  readonly note?: string;
}

const key = ({ id }: Pick<Row, 'id'>): string => id;
const SCHEMA = fields({ id: v.string(), size: v.number() });
const BUILT_IN = defineRenamedTable<Row>(
  { name: 'files', key, codec: checkedJsonCodec(SCHEMA, ['id', 'size']) },
  SCHEMA,
);
const OLD = defineTable<Row>({ name: 'files', key });
const NEW = defineTable<Row>({ name: 'acme_files', key });

const stored = (...rows: readonly Omit<Row, keyof RowIndexes>[]) => ({
  index: 1,
  rows: rows.map((row) => ({ key: row.id, value: JSON.stringify(row), createIndex: 1, modifyIndex: 1 })),
});

/** Both tables have the key `a`, so the row of the extension is in the overflow. */
const IMAGE: StateImage = {
  index: 1,
  tables: new Map([
    ['files', stored({ id: 'a', size: 1 }, { id: 'b', note: 'shared' })],
    ['steppe.added_files', stored({ id: 'a', note: 'overflowed' })],
  ]),
};
const NOTES = [{ note: 'overflowed' }, { note: 'shared' }];

async function open(...tables: readonly Table[]): Promise<EngineStateStore> {
  const engine = new MemoryEngine();
  const store = new EngineStateStore(
    { tables },
    { engine, clock: new SimClock(), logger: silentLogger, metrics: noMetrics },
  );
  await store.start();
  await engine.replace(IMAGE);
  return store;
}

test('an extension moves its rows out of a table that shares its storage with a built-in one', async () => {
  const store = await open(BUILT_IN, OLD, NEW);
  await store.transact((tx) => {
    for (const row of tx.rows(OLD)) {
      tx.put(NEW, row);
      tx.delete(OLD, OLD.key(row));
    }
  });
  const rows = [NEW, OLD, BUILT_IN].map((table) => store.snapshot().rows(table));
  expect(rows).toMatchObject([NOTES, [], [{ id: 'a', size: 1 }]]);
});

test('rows that an extension has left behind under its earlier name are kept, and reported', async () => {
  const snapshot = (await open(BUILT_IN, NEW)).snapshot();
  const left = [...snapshot.tables()].find(({ table }) => table.name === OLD.name);
  expect([orphanedTables(snapshot), left?.size, snapshot.count(BUILT_IN)]).toEqual([['files'], NOTES.length, 1]);
});
