import { expect, test } from '@jest/globals';
import { SimClock } from '../simulation/sim-clock.js';
import { onBeat, untilBeatMs } from './beat.js';

test('tickers that start at different times share their wake-ups, and tick as often as they should', async () => {
  const clock = new SimClock();
  let times: number[] = [];
  for (const intervalMs of [1_000, 500, 1_000, 2_000, 1_000]) {
    onBeat(clock, intervalMs, () => times.push(clock.monotonic()));
    await clock.advance(237);
  }
  await clock.advance(4_000);
  times = [];
  await clock.advance(60_000);
  expect([times.length, new Set(times).size]).toEqual([330, 120]);
});

test.each([
  ['on the beat', 1_000, 1_000],
  ['after short work', 1_003, 997],
  ['after long work', 1_900, 500],
  ['after a timer that was early', 999, 1_001],
])('the pause %s', async (_name, nowMs, pauseMs) => {
  const clock = new SimClock();
  await clock.advance(nowMs);
  expect(untilBeatMs(clock, 1_000)).toBe(pauseMs);
});

test('a ticker can cancel itself', async () => {
  const clock = new SimClock();
  const ticker = onBeat(clock, 1_000, () => ticker.cancel());
  await clock.advance(1_000);
  expect(clock.pending).toBe(0);
});
