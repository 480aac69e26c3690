import { expect, test } from '@jest/globals';
import { sleep } from '@steppe/runtime';
import { SeededRandom, SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { createWorkPool } from './index.js';

const RETRIES = 2;
const TIMEOUT_MS = 45;

const submission = fc.record({
  kind: fc.constant('run' as const),
  priority: fc.integer({ min: 0, max: 2 }),
  key: fc.constantFrom(undefined, undefined, 'x', 'y'),
  durationMs: fc.constantFrom(0, 10, 30, 60),
  failures: fc.constantFrom(0, 0, 1, 3),
  heedsSignal: fc.boolean(),
});
const step = fc.oneof(
  { weight: 5, arbitrary: submission },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('wait' as const), ms: fc.nat(40) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('resize' as const), size: fc.integer({ min: 1, max: 4 }) }) },
  fc.record({ kind: fc.constant('cancel' as const), at: fc.nat(10) }),
  fc.record({ kind: fc.constantFrom('pause' as const, 'resume' as const) }),
);

type Submission = typeof submission extends fc.Arbitrary<infer T> ? T : never;

interface Item extends Submission {
  readonly id: number;
  readonly aborting: AbortController;
  attempts: number;
  result: 'completed' | 'failed' | undefined;
}

test('settles every item, within the limits of size, pause and keys, and leaves no worker idle beside work', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
      const clock = new SimClock();
      const items: Item[] = [];
      const active = new Set<Item>();
      const violations: string[] = [];
      let size = 2;
      let isPaused = false;
      const isBehindKey = ({ id, key }: Item): boolean =>
        key !== undefined &&
        items.slice(0, id).some((other) => other.key === key && (other.result === undefined || active.has(other)));
      const isFresh = (item: Item): boolean => item.attempts === 0 && item.result === undefined && !isBehindKey(item);
      const pool = createWorkPool({
        size,
        retries: RETRIES,
        timeoutMs: TIMEOUT_MS,
        backoffMs: 20,
        clock,
        random: new SeededRandom(1),
        handle: async (item: Item, { attempt, signal }) => {
          if (isPaused || active.size >= size) violations.push(`${item.id} started without a free worker`);
          if (active.has(item) || isBehindKey(item)) violations.push(`${item.id} started out of turn`);
          if (item.aborting.signal.aborted) violations.push(`${item.id} started after it was canceled`);
          const isBefore = ({ priority, id }: Item): boolean => (priority - item.priority || item.id - id) > 0;
          if (items.some((other) => other.key === undefined && isFresh(other) && isBefore(other))) {
            violations.push(`${item.id} overtook a more urgent item`);
          }
          item.attempts = attempt;
          active.add(item);
          await sleep(clock, item.durationMs, item.heedsSignal ? { signal } : {}).finally(() => active.delete(item));
          if (attempt <= item.failures) throw new Error('failed');
        },
      });
      for (const each of steps) {
        if (each.kind === 'run') {
          const item: Item = {
            ...each,
            id: items.length,
            aborting: new AbortController(),
            attempts: 0,
            result: undefined,
          };
          items.push(item);
          pool.run(item, { priority: item.priority, key: item.key, signal: item.aborting.signal }).then(
            () => (item.result = 'completed'),
            () => (item.result = 'failed'),
          );
        } else if (each.kind === 'wait') {
          await clock.advance(each.ms);
          if (!isPaused && active.size < size) expect(items.filter(isFresh)).toEqual([]);
          const { queued, running, delayed, completed, failed } = pool.status();
          expect([running, queued + running + delayed + completed + failed]).toEqual([active.size, items.length]);
        } else if (each.kind === 'resize') pool.resize((size = each.size));
        else if (each.kind === 'cancel') {
          const item = items[each.at];
          if (item === undefined || item.result !== undefined) continue;
          item.aborting.abort();
          item.result = 'failed';
        } else {
          isPaused = each.kind === 'pause';
          pool[each.kind]();
        }
      }
      isPaused = false;
      void pool.close();
      await clock.advance(60_000);
      expect([violations, pool.status().state, clock.pending]).toEqual([[], 'closed', 0]);
      for (const { aborting, result, attempts, durationMs, failures } of items) {
        const isHopeless = durationMs > TIMEOUT_MS || failures > RETRIES;
        if (aborting.signal.aborted) expect(result).toBe('failed');
        else expect([result, attempts]).toEqual(isHopeless ? ['failed', RETRIES + 1] : ['completed', failures + 1]);
      }
    }),
    { numRuns: 300 },
  );
});
