import { expect, test } from '@jest/globals';
import { SimClock } from '../simulation/sim-clock.js';
import type { Clock } from './clock.js';
import { ListeningTimers } from './listening-timers.js';

/** Timers on a clock whose readings can jump ahead of its timers. */
function create(maxRecoveryMs = 0) {
  const sim = new SimClock();
  const ahead = { monotonicMs: 0, wallMs: 0 };
  const clock: Clock = {
    now: () => sim.now() + ahead.wallMs,
    monotonic: () => sim.monotonic() + ahead.monotonicMs,
    setTimer: (ms, callback) => sim.setTimer(ms, callback),
    setTicker: (ms, callback) => sim.setTicker(ms, callback),
  };
  const fired: number[] = [];
  const timers = new ListeningTimers(clock, { maxRecoveryMs });
  return { sim, ahead, fired, set: (ms: number) => timers.setTimer(ms, () => fired.push(sim.monotonic())) };
}

test('without stalls a timer fires on time, also after an idle period, and leaves nothing running', async () => {
  const { sim, fired, set } = create(40_000);
  await sim.advance(60_000);
  set(1_234);
  set(100).cancel();
  await sim.advance(60_000);
  expect([fired, sim.pending]).toEqual([[61_234], 0]);
});

test('peers get time to recover after a suspension, which only the wall clock shows', async () => {
  const { sim, ahead, fired, set } = create(40_000);
  set(1_000);
  ahead.wallMs = 3_600_000;
  await sim.advance(60_000);
  expect(fired).toEqual([40_250]);
});

test('setting the wall clock back changes nothing', async () => {
  const { sim, ahead, fired, set } = create(40_000);
  set(1_000);
  ahead.wallMs = -3_600_000;
  await sim.advance(60_000);
  expect(fired).toEqual([1_000]);
});
