import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import { runtime } from '../testing/etcd-engines.js';
import { NOTES } from '../testing/note-server.js';
import { EngineStateStore } from './state-store.js';

class SmallEngine extends MemoryEngine {
  override readonly limits = { mutations: 2, bytes: 100_000, ceiling: { mutations: 4, bytes: 100_000 } };
}

let store: EngineStateStore;
beforeEach(() => {
  store = new EngineStateStore({ tables: [NOTES] }, { ...runtime, engine: new SmallEngine() });
  return store.start();
});
afterEach(() => store.stop());

async function write(ids: Iterable<string>, canSplit = false): Promise<number> {
  const { index } = await store.transact(
    (tx) => {
      for (const id of ids) tx.put(NOTES, { id, text: '' });
    },
    { canSplit },
  );
  return index;
}

test('only a transaction that cannot be split may exceed the limits, up to their ceiling', async () => {
  await expect(write('abc', true)).rejects.toThrow('limit of 2');
  await expect(write('abcde')).rejects.toThrow('limit of 4');
  expect(await write('abcd')).toBe(2);
});

test('a transaction beyond the limits, or with a long key, shares its commit with no other', async () => {
  const writes = ['', 'abc', 'd', ['e'.repeat(1_025)], 'f'].map((ids) => write(ids));
  expect(await Promise.all(writes)).toEqual([1, 2, 3, 4, 5]);
});
