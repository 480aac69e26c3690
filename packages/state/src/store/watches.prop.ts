import { expect, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import type { EngineSink } from '../engine/state-engine.js';
import { defineTable } from '../table/table.js';
import { imageOf, imagePieces } from './state-image.js';
import { EngineStateStore } from './state-store.js';
import type { WatchTarget } from './watch-target.js';

interface Row {
  readonly id: string;
  readonly namespace: string;
  readonly tags: readonly string[];
  readonly size: number;
  readonly createIndex: number;
  readonly modifyIndex: number;
}
const ROWS = defineTable<Row>({ name: 'rows', key: ({ id }) => id, indexes: { tag: { values: ({ tags }) => tags } } });
const tagged = (value: string): WatchTarget<Row> => ({ table: ROWS, where: { index: 'tag', value } });
const resized = (before: Row | undefined, after: Row | undefined): boolean => before?.size !== after?.size;
const FOREVER = { timeoutMs: 60_000 };

const TARGETS: readonly (readonly [WatchTarget<Row>, (row: Row) => boolean])[] = [
  [{ table: ROWS }, () => true],
  [{ table: ROWS, key: 'a1' }, ({ id }) => id === 'a1'],
  [{ table: ROWS, prefix: 'a' }, ({ id }) => id.startsWith('a')],
  [{ table: ROWS, namespace: 'red' }, ({ namespace }) => namespace === 'red'],
  [tagged('x'), ({ tags }) => tags.includes('x')],
  [{ ...tagged('y'), matters: resized }, ({ tags }) => tags.includes('y')],
];

const content = fc.record({
  namespace: fc.constantFrom('red', 'blue'),
  tags: fc.subarray(['x', 'y', 'z']),
  size: fc.nat(1),
});
const commit = fc.uniqueArray(fc.tuple(fc.constantFrom('a1', 'a2', 'b1', 'b2'), fc.option(content, { freq: 3 })), {
  selector: ([id]) => id,
  maxLength: 3,
});
type Writes = ReturnType<typeof commit.generate>['value'];

async function open(engine = new MemoryEngine()): Promise<EngineStateStore> {
  const deps = { engine, clock: new SimClock(), logger: silentLogger, metrics: noMetrics };
  const store = new EngineStateStore({ tables: [ROWS] }, deps);
  await store.start();
  return store;
}

const write = (store: EngineStateStore, writes: Writes) =>
  store.transact((tx) => {
    for (const [id, row] of writes) {
      if (row === null) tx.delete(ROWS, id);
      else tx.put(ROWS, { id, ...row });
    }
  });

const put = (store: EngineStateStore, id: string, tag: string, size = 0) =>
  write(store, [[id, { namespace: 'red', tags: [tag], size }]] as Writes);

test('a watch wakes if and only if its rows change, and its index is that of their last change', () =>
  fc.assert(
    fc.asyncProperty(fc.array(commit, { maxLength: 25 }), async (commits) => {
      const store = await open();
      const views = (isExact: boolean): readonly string[] =>
        TARGETS.map(([{ matters }, isSelected]) => {
          const rows = store.snapshot().rows(ROWS).filter(isSelected);
          return JSON.stringify(isExact || matters === undefined ? rows : rows.map(({ id, size }) => [id, size]));
        });
      const indexes = TARGETS.map(() => 1);
      for (const writes of commits) {
        const [rowsBefore, shownBefore] = [views(true), views(false)];
        const abort = new AbortController();
        const options = { ...FOREVER, signal: abort.signal };
        const waits = TARGETS.map(([target], at) => store.waitBeyond(target, indexes[at] ?? 0, options));
        const { index } = await write(store, writes);
        abort.abort();
        expect(await Promise.all(waits)).toEqual(views(false).map((view, at) => view !== shownBefore[at]));
        for (const [at, view] of views(true).entries()) if (view !== rowsBefore[at]) indexes[at] = index;
        expect(TARGETS.map(([target]) => store.changeIndex(target))).toEqual(indexes);
      }
    }),
    { numRuns: 150 },
  ));

test.each([
  [
    'a restart',
    (store: EngineStateStore) => {
      const image = imageOf(store.index, imagePieces(store.snapshot()));
      return open(Object.assign(new MemoryEngine(), { open: async (sink: EngineSink) => sink.reset(image) }));
    },
  ],
  [
    'a restore',
    async (store: EngineStateStore) => {
      await store.replace(imageOf(store.index, imagePieces(store.snapshot())));
      return store;
    },
  ],
  [
    'more removals than are remembered',
    async (store: EngineStateStore) => {
      const ids = Array.from({ length: 10_000 }, (_, at) => `other ${at}`);
      await write(store, ids.map((id) => [id, { namespace: id, tags: [id], size: 0 }]) as Writes);
      await write(store, ids.map((id) => [id, null]) as Writes);
      return store;
    },
  ],
])('a deletion is not missed after %s', async (_, forget) => {
  const first = await open();
  const { index: seen } = await write(first, [['a1', { namespace: 'red', tags: ['x', 'y'], size: 0 }]]);
  await write(first, [['a1', null]]);
  const store = await forget(first);
  for (const [target] of TARGETS) {
    const atOnce = { ...FOREVER, signal: AbortSignal.abort() };
    expect(await store.waitBeyond(target, seen, atOnce)).toBe(true);
    expect(await store.waitBeyond(target, store.changeIndex(target), atOnce)).toBe(false);
  }
});

test('a change runs a shared predicate once, however many callers wait', async () => {
  const store = await open();
  const { index } = await put(store, 'a1', 'tag 0');
  let [calls, woken] = [0, 0];
  const matters: typeof resized = (before, after) => {
    calls += 1;
    return resized(before, after);
  };
  for (let at = 0; at < 1_000; at += 1)
    void store.waitBeyond({ ...tagged(`tag ${at % 10}`), matters }, index, FOREVER).then(() => (woken += 1));
  await put(store, 'a1', 'tag 0');
  expect([calls, woken]).toEqual([1, 0]);
  await put(store, 'a1', 'tag 0', 1);
  expect([calls, woken]).toEqual([2, 100]);
});

test('a wait with a named predicate ends at once if and only if an earlier change mattered', () =>
  fc.assert(
    fc.asyncProperty(fc.array(commit, { maxLength: 25 }), async (commits) => {
      const store = await open();
      await put(store, 'other', 'z');
      const atOnce = { ...FOREVER, signal: AbortSignal.abort() };
      const cases = TARGETS.filter(([{ key, prefix }]) => (key ?? prefix) === undefined);
      const endsAtOnce = (index: number): Promise<boolean[]> =>
        Promise.all(
          cases.map(([target]) =>
            store.waitBeyond({ ...target, matters: resized, mattersName: 'size' }, index, atOnce),
          ),
        );
      const sizes = (): readonly string[] =>
        cases.map(([, isSelected]) => {
          const rows = store.snapshot().rows(ROWS).filter(isSelected);
          return JSON.stringify(rows.map(({ id, size }) => [id, size]));
        });
      await endsAtOnce(store.index);
      for (const writes of commits) {
        const [seen, before] = [store.index, sizes()];
        await write(store, writes);
        expect(await endsAtOnce(seen)).toEqual(sizes().map((view, at) => view !== before[at]));
      }
    }),
    { numRuns: 150 },
  ));

test('few named predicates are kept, and a forgotten one misses no change', async () => {
  const store = await open();
  const { index } = await put(store, 'a1', 'x');
  let calls = 0;
  const matters = (): boolean => (calls += 1) > 0;
  const hasChanged = (mattersName: string): Promise<boolean> =>
    store.waitBeyond({ table: ROWS, matters, mattersName }, index, { ...FOREVER, signal: AbortSignal.abort() });
  for (let at = 0; at < 100; at += 1) await hasChanged(`${at}`);
  await put(store, 'a1', 'x', 1);
  expect([calls, await hasChanged('0')]).toEqual([16, true]);
});

test('a watch of an unknown index is refused', async () => {
  const store = await open();
  const target = { table: ROWS, where: { index: 'colour', value: 'red' } };
  expect(() => store.waitBeyond(target, 1, FOREVER)).toThrow('table rows has no index colour');
});
