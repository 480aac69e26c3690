import { expect, test } from '@jest/globals';
import { SimClock } from '../simulation/sim-clock.js';
import { retry } from './retry.js';

/** Succeeds at the fifth attempt. */
async function run(options: Partial<Parameters<typeof retry>[0]>) {
  const clock = new SimClock();
  const startMs = clock.monotonic();
  const times: number[] = [];
  const result = retry({ clock, backoff: { baseMs: 100, maxMs: 300 }, ...options }, async () => {
    if (times.push(clock.monotonic() - startMs) < 5) throw new Error(`attempt ${times.length}`);
    return 'done';
  }).catch((error: Error) => error.message);
  await clock.advance(10_000);
  return [await result, times];
}

test('doubles the delay up to its limit', async () => {
  expect(await run({})).toEqual(['done', [0, 100, 300, 600, 900]]);
});

test('rejects with the error of the last attempt', async () => {
  expect(await run({ maxAttempts: 2 })).toEqual(['attempt 2', [0, 100]]);
  expect(await run({ isRetryable: () => false })).toEqual(['attempt 1', [0]]);
});

test('an abort ends the delay', async () => {
  const controller = new AbortController();
  const onRetry = (_: unknown, next: object) => controller.abort(new Error(JSON.stringify(next)));
  expect(await run({ signal: controller.signal, onRetry })).toEqual(['{"failures":1,"delayMs":100}', [0]]);
});
