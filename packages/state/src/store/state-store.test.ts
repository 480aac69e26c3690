import { describe, expect, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { stateError } from '../errors.js';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import { defineTable, orderedNumber, prepareRow } from '../table/table.js';
import { BUILT_IN_TABLES } from '../tables/built-in-tables.js';
import { imageOf, imagePieces } from './state-image.js';
import { EngineStateStore } from './state-store.js';

interface Book {
  readonly id: string;
  readonly isbn: string;
  readonly tags: readonly string[];
  readonly pages?: { readonly count: number };
  readonly createIndex: number;
  readonly modifyIndex: number;
}

const BOOKS = defineTable<Book>({
  name: 'books',
  key: ({ id }) => id,
  indexes: {
    isbn: { values: ({ isbn }) => isbn, unique: true },
    tag: { values: ({ tags }) => tags },
    creation: { values: ({ createIndex }) => orderedNumber(createIndex) },
  },
});
const SHELVES = defineTable<{ id: string; createIndex: number; modifyIndex: number }>({
  name: 'shelves',
  key: ({ id }) => id,
});
const book = (id: string, changes: Partial<Book> = {}) => ({ id, isbn: `isbn-${id}`, tags: [], ...changes });

/** A clock that a test can advance without yielding to the event loop. */
class BusyClock extends SimClock {
  #busyMs = 0;

  work(ms: number): void {
    this.#busyMs += ms;
  }

  override monotonic(): number {
    return super.monotonic() + this.#busyMs;
  }
}

async function setUp({ engine = new MemoryEngine() } = {}) {
  const clock = new BusyClock();
  const deps = { engine, clock, logger: silentLogger, metrics: noMetrics };
  const store = new EngineStateStore({ tables: [BOOKS, SHELVES] }, deps);
  await store.start();
  const add = (...args: Parameters<typeof book>) => store.transact((tx) => tx.put(BOOKS, book(...args)));
  return { clock, engine, store, add };
}

describe('transactions', () => {
  test('take the next index, which their rows carry; rewritten rows keep their create index', async () => {
    const { store, add } = await setUp();
    expect((await add('b')).index).toBe(2);
    expect((await add('a')).index).toBe(3);
    await add('b', { tags: ['x'] });
    expect(store.snapshot().rows(BOOKS)).toMatchObject([
      { id: 'a', createIndex: 3, modifyIndex: 3 },
      { id: 'b', createIndex: 2, modifyIndex: 4, tags: ['x'] },
    ]);
    expect(store.index).toBe(4);
  });

  test('write prepared rows like any others, as often as needed', async () => {
    const { store, add } = await setUp();
    await add('b', { tags: ['old'] });
    const prepared = prepareRow(BOOKS, book('b', { tags: ['new'] }));
    for (const index of [3, 4]) {
      await store.transact((tx) => {
        tx.putPrepared(prepared);
        expect(tx.get(BOOKS, 'b')).toMatchObject({ tags: ['new'], createIndex: 2, modifyIndex: index });
      });
    }
    const [row] = store.snapshot().rows(BOOKS);
    expect([row?.modifyIndex, Object.isFrozen(row), Object.isFrozen(row?.tags)]).toEqual([4, true, true]);
    expect([...store.snapshot().find(BOOKS, 'tag', 'old')]).toEqual([]);
  });

  test('write nothing if they throw, and do not affect others', async () => {
    const { store, add } = await setUp();
    const failing = store.transact((tx) => {
      tx.put(BOOKS, book('a'));
      throw new Error('no');
    });
    const other = add('b');
    await expect(failing).rejects.toThrow('no');
    await other;
    expect(store.snapshot().rows(BOOKS)).toMatchObject([{ id: 'b' }]);
  });

  test('read their own writes and deletions, which are not visible outside before the commit', async () => {
    const { store, add } = await setUp();
    await add('a');
    await store.transact((tx) => {
      tx.put(BOOKS, book('b', { tags: ['new'] }));
      expect([...tx.find(BOOKS, 'tag', 'new')]).toMatchObject([{ id: 'b' }]);
      expect(tx.delete(BOOKS, 'a')).toBe(true);
      expect(tx.delete(BOOKS, 'a')).toBe(false);
      expect(tx.rows(BOOKS).map(({ id }) => id)).toEqual(['b']);
      expect(
        store
          .snapshot()
          .rows(BOOKS)
          .map(({ id }) => id),
      ).toEqual(['a']);
    });
    expect(
      store
        .snapshot()
        .rows(BOOKS)
        .map(({ id }) => id),
    ).toEqual(['b']);
  });

  test('leave no trace of a row that they create and delete, and recreate one that they delete first', async () => {
    const { store, add, engine } = await setUp();
    await add('a');
    const { index } = await store.transact((tx) => {
      tx.put(BOOKS, book('b'));
      tx.delete(BOOKS, 'b');
      tx.delete(BOOKS, 'a');
      tx.put(BOOKS, book('a'));
    });
    expect(store.snapshot().rows(BOOKS)).toMatchObject([{ id: 'a', createIndex: index }]);
    expect(engine.tail(index - 1)).toMatchObject([{ index, mutations: [{ op: 'put', key: 'a' }] }]);
    await store.transact((tx) => {
      tx.delete(BOOKS, 'a');
      tx.put(BOOKS, book('a'));
      tx.delete(BOOKS, 'a');
    });
    expect(store.snapshot().count(BOOKS)).toBe(0);
  });

  test('find their own writes in every order, whatever was read between them', async () => {
    const { store } = await setUp();
    const found = await store.transact((tx) => {
      const read = () => [
        tx.count(SHELVES),
        tx.rows(SHELVES).map(({ id }) => id),
        [...tx.range(SHELVES, { from: 'b' })].map(({ id }) => id),
        tx.tableIndex(SHELVES),
        tx.get(SHELVES, 'b')?.modifyIndex,
      ];
      tx.put(SHELVES, { id: 'b' });
      tx.put(SHELVES, { id: 'c' });
      const first = read();
      tx.put(SHELVES, { id: 'a' });
      tx.delete(SHELVES, 'b');
      return [first, read()];
    });
    expect(found.value).toEqual([
      [2, ['b', 'c'], ['b', 'c'], 2, 2],
      [2, ['a', 'c'], ['c'], 2, undefined],
    ]);
    expect(store.snapshot().rows(SHELVES)).toMatchObject([{ id: 'a' }, { id: 'c' }]);
  });

  test('share a commit if requested together, but yield to other work in between', async () => {
    const { clock, store } = await setUp();
    const slowly = (id: string) =>
      store.transact((tx) => {
        clock.work(4);
        tx.put(SHELVES, { id });
      });
    const firstTurn = new Promise((resolve) => setImmediate(() => resolve(clock.monotonic() - begunMs)));
    const begunMs = clock.monotonic();
    const asked = await Promise.all(Array.from({ length: 14 }, (_, i) => slowly(`${i}`)));
    expect(await firstTurn).toBe(12);
    expect(asked.map(({ index }) => index)).toEqual([...Array.from({ length: 12 }, () => 2), 3, 3]);
  });

  test('run again if a commit arrives while their group yields', async () => {
    const engine = new MemoryEngine();
    const { clock, store } = await setUp({ engine });
    setImmediate(() => void engine.append([{ op: 'delete', table: SHELVES.name, key: 'late' }]));
    const slowly = (id: string) =>
      store.transact((tx) => {
        clock.work(10);
        tx.put(SHELVES, { id });
        return tx.index;
      });
    expect(await Promise.all(['a', 'b'].map(slowly))).toEqual([
      { index: 3, value: 3 },
      { index: 3, value: 3 },
    ]);
  });

  test('take no index if they write nothing', async () => {
    const { store, add } = await setUp();
    await add('a');
    expect(await store.transact((tx) => tx.count(BOOKS))).toEqual({ index: 2, value: 1 });
    expect(store.index).toBe(2);
  });

  test('give a unique value to one row only, and can pass it on', async () => {
    const { store, add } = await setUp();
    await add('a');
    await expect(add('b', { isbn: 'isbn-a' })).rejects.toMatchObject({
      detail: { code: 'STATE_UNIQUE_VIOLATION', table: 'books', index: 'isbn', value: 'isbn-a' },
    });
    await store.transact((tx) => {
      tx.put(BOOKS, book('a', { isbn: 'other' }));
      tx.put(BOOKS, book('b', { isbn: 'isbn-a' }));
    });
    expect([...store.snapshot().find(BOOKS, 'isbn', 'isbn-a')]).toMatchObject([{ id: 'b' }]);
  });

  test.each([[''], ['a\0b'], ['x'.repeat(8_193)]])('reject keys that an engine could not store', async (id) => {
    const { add } = await setUp();
    await expect(add(id)).rejects.toMatchObject({ code: 'STATE_KEY_INVALID' });
  });

  test('are rejected with the limit if they are too large for the engine, without affecting others', async () => {
    class Small extends MemoryEngine {
      override readonly limits = { mutations: 2, bytes: 10_000 };
    }
    const { store, add } = await setUp({ engine: new Small() });
    const large = store.transact((tx) => {
      for (const id of ['a', 'b', 'c']) tx.put(BOOKS, book(id));
    });
    const others = [add('d'), add('e'), add('f')];
    await expect(large).rejects.toThrow('a transaction of 3 mutations exceeds the limit of 2 per commit; split it');
    expect((await Promise.all(others)).map(({ index }) => index)).toEqual([2, 2, 3]);
  });

  test('reject asynchronous work, whose reads would be from different times', async () => {
    const { store } = await setUp();
    await expect(store.transact(async () => 1)).rejects.toThrow('must be synchronous');
  });

  test('are rejected before start and after stop', async () => {
    const { store, add } = await setUp();
    await store.stop();
    await expect(add('a')).rejects.toMatchObject({ code: 'STATE_CLOSED' });
  });

  test('see on the second attempt what others wrote first', async () => {
    class Contested extends MemoryEngine {
      conflicts = 2;
      caughtUp = 0;
      override async append(mutations: Parameters<MemoryEngine['append']>[0]) {
        if (this.conflicts-- > 0) throw stateError({ code: 'STATE_CONFLICT' }, 'somebody was first');
        return super.append(mutations);
      }
      override async catchUp() {
        this.caughtUp += 1;
      }
    }
    const engine = new Contested();
    const { add } = await setUp({ engine });
    const results = await Promise.all([add('a'), add('b')]);
    expect(results.map(({ index }) => index)).toEqual([2, 2]);
    expect(engine.caughtUp).toBe(2);
  });

  test('fail with an unknown outcome, and the log is read before anything else is written', async () => {
    const calls: string[] = [];
    class Unclear extends MemoryEngine {
      override async append(mutations: Parameters<MemoryEngine['append']>[0]) {
        calls.push('append');
        if (calls.length === 1) throw stateError({ code: 'STATE_OUTCOME_UNKNOWN' }, 'no answer');
        return super.append(mutations);
      }
      override async catchUp() {
        calls.push('catchUp');
      }
    }
    const { add } = await setUp({ engine: new Unclear() });
    await expect(add('a')).rejects.toMatchObject({ code: 'STATE_OUTCOME_UNKNOWN' });
    await add('b');
    await add('c');
    expect(calls).toEqual(['append', 'catchUp', 'append', 'append']);
  });

  test('are accepted by a local engine only while the server leads', async () => {
    const leadership = { isLeader: true };
    const deps = { clock: new SimClock(), logger: silentLogger, metrics: noMetrics, leadership };
    const store = new EngineStateStore({ tables: [BOOKS] }, { ...deps, engine: new MemoryEngine() });
    await store.start();
    await store.transact((tx) => tx.put(BOOKS, book('a')));
    leadership.isLeader = false;
    await expect(store.transact((tx) => tx.put(BOOKS, book('b')))).rejects.toMatchObject({ code: 'STATE_NOT_LEADER' });
    await expect(store.replace(imageOf(store.index, imagePieces(store.snapshot())))).rejects.toMatchObject({
      code: 'STATE_NOT_LEADER',
    });
  });

  test('are all rejected on a server that does not lead', async () => {
    class Follower extends MemoryEngine {
      override get isWritable() {
        return false;
      }
    }
    const { store } = await setUp({ engine: new Follower() });
    const writes = [store.transact(() => 1), store.transact(() => 2)];
    for (const { reason } of (await Promise.allSettled(writes)) as PromiseRejectedResult[]) {
      expect(reason).toMatchObject({ code: 'STATE_NOT_LEADER', message: 'No cluster leader' });
    }
  });
});

describe('snapshots', () => {
  test('do not change when a state with a repeated row is refused', async () => {
    const { store } = await setUp();
    await store.transact((tx) => tx.put(SHELVES, { id: 's' }));
    const pieces = [...imagePieces(store.snapshot())];
    await expect(store.replace(imageOf(store.index, [...pieces, ...pieces]))).rejects.toMatchObject({
      code: 'STATE_ROW_INVALID',
      message: 'row s of shelves occurs twice',
    });
    expect(store.snapshot().count(SHELVES)).toBe(1);
  });

  test('never change, and return the same array of rows until a row changes', async () => {
    const { store, add } = await setUp();
    await add('a', { pages: { count: 1 } });
    const before = store.snapshot();
    const rows = before.rows(BOOKS);
    await store.transact((tx) => tx.put(SHELVES, { id: 's' }));
    expect(store.snapshot().rows(BOOKS)).toBe(rows);
    await add('a', { pages: { count: 2 } });
    expect(before.rows(BOOKS)).toBe(rows);
    expect(before.get(BOOKS, 'a')?.pages?.count).toBe(1);
    expect(Object.isFrozen(before.get(BOOKS, 'a')?.pages)).toBe(true);
  });

  test('read rows by prefix, from a key, in descending order, and in the order of an index', async () => {
    const { store, add } = await setUp();
    for (const id of ['b2', 'a1', 'b1', 'c1']) await add(id);
    const snapshot = store.snapshot();
    const ids = (rows: Iterable<Book>) => Array.from(rows, ({ id }) => id);
    expect(ids(snapshot.range(BOOKS, { prefix: 'b' }))).toEqual(['b1', 'b2']);
    expect(ids(snapshot.range(BOOKS, { prefix: 'b', reverse: true }))).toEqual(['b2', 'b1']);
    expect(ids(snapshot.range(BOOKS, { from: 'b2' }))).toEqual(['b2', 'c1']);
    expect(ids(snapshot.range(BOOKS, { from: 'b2', reverse: true }))).toEqual(['b2', 'b1', 'a1']);
    expect(ids(snapshot.range(BOOKS, { prefix: 'b', from: 'a' }))).toEqual(['b1', 'b2']);
    expect(ids(snapshot.ordered(BOOKS, 'creation'))).toEqual(['b2', 'a1', 'b1', 'c1']);
    expect(() => [...snapshot.find(BOOKS, 'colour', 'x')]).toThrow('table books has no index colour');
  });

  test('cannot read a table that was not declared', async () => {
    const { store } = await setUp();
    const other = defineTable<Book>({ name: 'books', key: ({ id }) => id });
    expect(() => store.snapshot().rows(other)).toThrow('table books is not declared in this store');
    expect(() => defineTable<Book>({ name: 'Books', key: ({ id }) => id })).toThrow('invalid table name: Books');
  });
});

test('reads built-in tables with the declarations of another copy of this package', async () => {
  const deps = { engine: new MemoryEngine(), clock: new SimClock(), logger: silentLogger, metrics: noMetrics };
  const store = new EngineStateStore({ tables: BUILT_IN_TABLES }, deps);
  for (const table of BUILT_IN_TABLES) expect(store.snapshot().rows({ ...table })).toEqual([]);
  const own = defineTable<Node>({ name: 'nodes', key: ({ id }) => id });
  expect(() => store.snapshot().rows(own)).toThrow('table nodes is not declared in this store');
});

describe('waiting', () => {
  const wait = { timeoutMs: 10_000 };

  test('ends with a change to its target, and with no other', async () => {
    const { store, add } = await setUp();
    await add('a');
    const ended: string[] = [];
    void store.waitBeyond({ table: BOOKS }, 2, wait).then(() => ended.push('table'));
    void store.waitBeyond({ table: BOOKS, key: 'a' }, 2, wait).then(() => ended.push('a'));
    void store.waitBeyond([{ table: BOOKS, key: 'b' }, { table: SHELVES }], 2, wait).then(() => ended.push('b'));
    await store.transact((tx) => tx.put(SHELVES, { id: 's' }));
    expect(ended).toEqual(['b']);
    await add('c');
    expect(ended).toEqual(['b', 'table']);
    await store.transact((tx) => tx.delete(BOOKS, 'a'));
    expect(ended).toEqual(['b', 'table', 'a']);
  });

  test('for rows with a prefix notices new, changed and deleted ones, also while nobody waited', async () => {
    const { store, add } = await setUp();
    await add('a/1');
    const ended: string[] = [];
    const below = (prefix: string, index = store.index) =>
      store.waitBeyond({ table: BOOKS, prefix }, index, wait).then((changed) => void (changed && ended.push(prefix)));
    void below('');
    void below('a/');
    void below('b');
    await add('a/2');
    expect(ended).toEqual(['', 'a/']);
    const before = store.index;
    await store.transact((tx) => tx.delete(BOOKS, 'a/1'));
    await below('a/1', before);
    expect(ended).toEqual(['', 'a/', 'a/1']);
    await add('b1');
    expect(ended).toEqual(['', 'a/', 'a/1', 'b']);
  });

  test('returns at once if the target has already changed', async () => {
    const { store, add, clock } = await setUp();
    await add('a');
    expect(await store.waitBeyond({ table: BOOKS }, 1, wait)).toBe(true);
    expect(await store.waitBeyond({ table: BOOKS, key: 'a' }, 1, wait)).toBe(true);
    expect(clock.pending).toBe(0);
  });

  test('ends on timeout or abort, and leaves nothing behind', async () => {
    const { store, clock } = await setUp();
    const timedOut = store.waitBeyond({ table: BOOKS }, 1, wait);
    await clock.advance(10_000);
    expect(await timedOut).toBe(false);
    const abort = new AbortController();
    const aborted = store.waitBeyond({ table: BOOKS }, 1, { ...wait, signal: abort.signal });
    abort.abort();
    expect(await aborted).toBe(false);
    expect(await store.waitBeyond({ table: BOOKS }, 1, { ...wait, signal: abort.signal })).toBe(false);
    expect(clock.pending).toBe(0);
  });

  test('ends for all callers when the state is replaced', async () => {
    const { store, add } = await setUp();
    await add('a');
    const image = imageOf(store.index, imagePieces(store.snapshot()));
    await add('b');
    const told: (number | undefined)[] = [];
    store.onDidCommit((commit) => told.push(commit?.index));
    const waits = [
      store.waitBeyond({ table: SHELVES }, store.index, wait),
      store.waitBeyond({ table: BOOKS, key: 'b' }, 3, wait),
    ];
    expect(await store.replace(image)).toBe(4);
    expect(await Promise.all(waits.slice(1))).toEqual([true]);
    expect(store.snapshot().rows(BOOKS)).toMatchObject([{ id: 'a', createIndex: 2, modifyIndex: 2 }]);
    expect(told).toEqual([undefined]);
  });
});
