import { expect, test } from '@jest/globals';
import { fields } from '@steppe/domain/schema/internal';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import * as v from 'valibot';
import type { Mutation, StateImage, StoredRow } from '../change/commit.js';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import { readSnapshot } from '../snapshot/snapshot-reader.js';
import { restoreState, saveState } from '../snapshot/state-snapshots.js';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineRenamedTable } from '../table/renamed-table.js';
import { defineTable, type RowIndexes, type Table } from '../table/table.js';
import { orphanedTables } from './orphaned-tables.js';
import { EngineStateStore } from './state-store.js';

interface Row extends RowIndexes {
  readonly id: string;
  readonly size?: number;
  readonly note?: number;
}
const SCHEMA = fields({ id: v.string(), size: v.number() });
const OWN = defineRenamedTable<Row>(
  { name: 'files', key: ({ id }) => id, codec: checkedJsonCodec(SCHEMA, ['id', 'size']) },
  SCHEMA,
);
const ADDED = defineTable<Row>({ name: 'files', key: ({ id }) => id });

/** A store that starts on these stored tables. */
async function open(tables: readonly Table[], image?: StateImage) {
  const engine = new MemoryEngine();
  const store = new EngineStateStore(
    { tables },
    { engine, clock: new SimClock(), logger: silentLogger, metrics: noMetrics },
  );
  await store.start();
  if (image !== undefined) await engine.replace(image);
  return { engine, store };
}

function storedImage(mutations: readonly Mutation[]): StateImage {
  const tables = new Map<string, Map<string, StoredRow>>();
  for (const mutation of mutations) {
    const rows = tables.get(mutation.table) ?? new Map<string, StoredRow>();
    tables.set(mutation.table, rows);
    if (mutation.op === 'delete') rows.delete(mutation.key);
    else rows.set(mutation.key, { key: mutation.key, value: mutation.value, createIndex: 1, modifyIndex: 1 });
  }
  return {
    index: 1,
    tables: new Map(Array.from(tables, ([name, rows]) => [name, { index: 1, rows: [...rows.values()] }])),
  };
}

const contentOf = (store: EngineStateStore, table: Table<Row>) =>
  Object.fromEntries(
    store
      .snapshot()
      .rows(table)
      .map(({ createIndex: _created, modifyIndex: _modified, ...row }) => [row.id, row]),
  );

async function save(store: EngineStateStore) {
  const out = new PassThrough();
  return (await Promise.all([buffer(out), saveState(store, out)]))[0];
}

const step = fc.record({
  isOwn: fc.boolean(),
  id: fc.constantFrom('a', 'b', 'c'),
  // A row of the extension with `size` passes for one of Steppe.
  field: fc.constantFrom('note', 'size', undefined),
});

test('both tables keep their rows across commits, restarts and snapshots, whatever keys they share', () =>
  fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 14 }), async (steps) => {
      const { engine, store } = await open([OWN, ADDED]);
      const expected: [Record<string, object>, Record<string, object>] = [{}, {}];
      const start = store.index;
      for (const [at, { isOwn, id, field }] of steps.entries()) {
        const [table, rows] = isOwn ? [OWN, expected[0]] : [ADDED, expected[1]];
        const row = field && { id, [isOwn ? 'size' : field]: at };
        await store.transact((tx) => (row ? tx.put(table, row) : tx.delete(table, id)));
        if (row) rows[id] = row;
        else Reflect.deleteProperty(rows, id);
      }
      const stored = storedImage(engine.tail(start)!.flatMap(({ mutations }) => mutations));
      const [restarted, restored, without] = [
        await open([OWN, ADDED], stored),
        await open([OWN, ADDED]),
        await open([OWN], stored),
      ];
      // By way of a server that lacks the extension.
      await restoreState(restored.store, Readable.from([await save(without.store)]));
      for (const each of [store, restarted.store, restored.store])
        expect([contentOf(each, OWN), contentOf(each, ADDED)]).toEqual(expected);
      expect([contentOf(without.store, OWN), without.store.snapshot().unreadable(OWN).size]).toEqual([expected[0], 0]);
      expect(orphanedTables(without.store.snapshot())).toEqual(Object.keys(expected[1]).length > 0 ? ['files'] : []);
    }),
    { numRuns: 60 },
  ));

test('rows are stored where earlier releases look for them, and so are those of a snapshot', async () => {
  const { engine, store } = await open([OWN, ADDED]);
  const start = store.index;
  await store.transact((tx) => [tx.put(OWN, { id: 'a', size: 1 }), tx.put(ADDED, { id: 'b', note: 1 })]);
  expect(engine.tail(start)).toMatchObject([{ mutations: [{ table: 'files' }, { table: 'files' }] }]);
  expect(store.commitsAfter(start)).toMatchObject([{ mutations: [{ table: 'steppe.files' }, { table: 'files' }] }]);
  const alone = await open([OWN]);
  await alone.store.transact((tx) => tx.put(OWN, { id: 'a', size: 1 }));
  expect([...(await readSnapshot(Readable.from([await save(alone.store)]))).image.tables.keys()]).toEqual(['files']);
});

test('one transaction may create the same key in both', async () => {
  const { store } = await open([OWN, ADDED]);
  await store.transact((tx) => [tx.put(OWN, { id: 'a', size: 1 }), tx.put(ADDED, { id: 'a', note: 2 })]);
  expect([contentOf(store, OWN), contentOf(store, ADDED)]).toEqual([
    { a: { id: 'a', size: 1 } },
    { a: { id: 'a', note: 2 } },
  ]);
});
