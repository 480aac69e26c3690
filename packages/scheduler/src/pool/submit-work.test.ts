import { expect, test } from '@jest/globals';
import { AsyncLocalStorage } from 'node:async_hooks';
import { getEventListeners } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createWorkPool, submitWork } from './index.js';

/** A paused pool, whose only place is taken. */
function createFullPool(signal?: AbortSignal) {
  const started: string[] = [];
  const pool = createWorkPool({ maxPending: 1, handle: (name: string) => nextTurn(started.push(name)) });
  pool.pause();
  return { pool, started, first: pool.run('first', { signal }).catch((error: unknown) => error) };
}

test('producers take turns, whatever their priorities, and run does not overtake them', async () => {
  const { pool, started, first } = createFullPool();
  const producers = ['a', 'b', 'c'].map(async (name, priority) => {
    for (const n of [1, 2]) await submitWork(pool, name + n, { priority });
  });
  pool.resize(4);
  await nextTurn();
  expect(pool.status()).toMatchObject({ queued: 1, waiting: 3 });
  const idle = pool.idle();
  pool.resume();
  await first;
  await expect(pool.run('late')).rejects.toMatchObject({ code: 'WORK_POOL_FULL' });
  pool.resize(1);
  await idle;
  expect(started).toEqual(['first', 'a1', 'b1', 'c1', 'a2', 'b2', 'c2']);
  await Promise.all(producers);
});

test('a signal ends the wait, also if it frees a place, and keeps no listener', async () => {
  const [shared, kept] = [new AbortController(), new AbortController()];
  const { pool, started } = createFullPool(shared.signal);
  const submitted = [shared, kept, shared].map(({ signal }, n) => submitWork(pool, `${n}`, { signal }));
  shared.abort('enough');
  submitted.push(submitWork(pool, 'late', { signal: shared.signal }));
  const refused = { reason: 'enough' };
  expect(await Promise.allSettled(submitted)).toMatchObject([refused, { status: 'fulfilled' }, refused, refused]);
  expect(pool.status().waiting).toBeUndefined();
  await pool.close();
  expect([started, getEventListeners(kept.signal, 'abort')]).toEqual([['1'], []]);
});

test('close refuses those that wait, and finishes the others', async () => {
  const { pool, started } = createFullPool();
  const refused = { reason: { code: 'WORK_POOL_CLOSED' } };
  const outcomes = await Promise.allSettled([submitWork(pool, 'a'), pool.close(), submitWork(pool, 'b')]);
  expect(outcomes).toMatchObject([refused, { status: 'fulfilled' }, refused]);
  expect(started).toEqual(['first']);
});

test('an item that has waited runs in the context of its producer, and fails through its result', async () => {
  const storage = new AsyncLocalStorage<string>();
  const pool = createWorkPool({ maxPending: 1, handle: () => Promise.reject(new Error(storage.getStore())) });
  const produce = async (): Promise<string> => (await submitWork(new Proxy(pool, {}), 0)).result.catch(String);
  expect(await Promise.all(['a', 'b'].map((name) => storage.run(name, produce)))).toEqual(['Error: a', 'Error: b']);
});
