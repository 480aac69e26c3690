import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { setImmediate as settle } from 'node:timers/promises';
import { Deferred } from './deferred.js';
import { FairSemaphore } from './fair-semaphore.js';

/** Holders that stay until the test releases them. Paths are written as `job/task`. */
class Holders {
  readonly admitted: string[] = [];
  readonly holding: { readonly path: string; readonly release: Deferred<void> }[] = [];
  readonly #semaphore: FairSemaphore;

  constructor(limits: readonly number[]) {
    this.#semaphore = new FairSemaphore(limits);
  }

  enter(path: string, signal?: AbortSignal): Promise<void> {
    const hold = (): Promise<void> => {
      const release = new Deferred<void>();
      this.admitted.push(path);
      this.holding.push({ path, release });
      return release.promise;
    };
    return this.#semaphore.run(path.split('/'), hold, signal);
  }

  async release(index = 0): Promise<void> {
    await settle();
    this.holding.splice(index, 1)[0]?.release.resolve();
    await settle();
  }
}

test('groups take turns, however many waiters each has', async () => {
  const holders = new Holders([1]);
  const paths = ['a/1', 'a/1', 'a/1', 'a/2', 'b/1', 'b/1'];
  for (const path of paths) void holders.enter(path);
  for (const _ of paths) await holders.release();
  expect(holders.admitted).toEqual(['a/1', 'b/1', 'a/2', 'b/1', 'a/1', 'a/1']);
});

test('an aborted waiter leaves the queue, and failed work releases its permit', async () => {
  const semaphore = new FairSemaphore([1]);
  const abort = new AbortController();
  const failed = semaphore.run(['a'], () => Promise.reject(new Error('failed')));
  const aborted = semaphore.run(['b'], async () => 'ran', abort.signal);
  const last = semaphore.run(['b'], async () => 'ran');
  abort.abort(new Error('aborted'));
  expect(await Promise.allSettled([failed, aborted, last])).toMatchObject([
    { reason: { message: 'failed' } },
    { reason: { message: 'aborted' } },
    { value: 'ran' },
  ]);
});

test('no limit is exceeded, and nobody waits while the limits have room', async () => {
  const paths = fc.constantFrom('a/1', 'a/2', 'a/3', 'b/1', 'b/2', 'c/1');
  const property = fc.asyncProperty(fc.array(fc.oneof(paths, paths, fc.nat(3)), { size: 'medium' }), async (steps) => {
    const holders = new Holders([5, 3, 2]);
    const entered: string[] = [];
    const count = (list: readonly string[], prefix: string): number =>
      list.filter((path) => path.startsWith(prefix)).length;
    for (const step of steps) {
      if (typeof step === 'number') await holders.release(step);
      else {
        entered.push(step);
        void holders.enter(step);
      }
      await settle();
      const held = holders.holding.map(({ path }) => path);
      for (const path of new Set(entered)) {
        const room = Math.min(5 - held.length, 3 - count(held, path.charAt(0)), 2 - count(held, path));
        const isWaiting = count(entered, path) > count(holders.admitted, path);
        expect(room === 0 || (room > 0 && !isWaiting)).toBe(true);
      }
    }
  });
  await fc.assert(property, { seed: 8, numRuns: 40 });
});
