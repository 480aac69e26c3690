import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { Watchdog } from './watchdog.js';

test('calls back when a heartbeat is overdue', async () => {
  const clock = new SimClock();
  const stops: number[] = [];
  const watchdog = new Watchdog(1_000, clock, () => stops.push(clock.monotonic()));
  await clock.advance(900);
  watchdog.beat();
  await clock.advance(900);
  watchdog.beat();
  await clock.advance(1_040);
  expect(stops).toEqual([]);
  await clock.advance(10);
  expect(stops).toEqual([2_850]);
  expect(clock.pending).toBe(0);
});

test('reads heartbeats that arrived while the process was blocked before it decides', async () => {
  const clock = new SimClock();
  let isStopped = false;
  const watchdog = new Watchdog(1_000, clock, () => {
    isStopped = true;
  });
  await clock.advance(1_000);
  // The heartbeat arrived long ago, but timers run first.
  watchdog.beat();
  await clock.advance(1_000);
  expect(isStopped).toBe(false);
  watchdog.stop();
  expect(clock.pending).toBe(0);
});

test.each([
  ['allows 30 seconds more', false, 31_050],
  ['counts only until the next heartbeat', true, 6_050],
])('a long heartbeat %s', async (_, beatsAgain, stopMs) => {
  const clock = new SimClock();
  const stops: number[] = [];
  const watchdog = new Watchdog(1_000, clock, () => stops.push(clock.monotonic()));
  watchdog.beat(true);
  await clock.advance(5_000);
  if (beatsAgain) watchdog.beat();
  await clock.advance(60_000);
  expect(stops).toEqual([stopMs]);
});
