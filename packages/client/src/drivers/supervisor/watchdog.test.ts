import { expect, jest, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { Watchdog } from './watchdog.js';

test('calls back when a heartbeat is overdue', async () => {
  const clock = new SimClock();
  const stops: number[] = [];
  const watchdog = new Watchdog(1_000, {
    clock,
    observe: () => undefined,
    onOverdue: () => stops.push(clock.monotonic()),
  });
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
  const watchdog = new Watchdog(1_000, {
    clock,
    observe: () => undefined,
    onOverdue: () => {
      isStopped = true;
    },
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
  const watchdog = new Watchdog(1_000, {
    clock,
    observe: () => undefined,
    onOverdue: () => stops.push(clock.monotonic()),
  });
  watchdog.beat(true);
  await clock.advance(5_000);
  if (beatsAgain) watchdog.beat();
  await clock.advance(60_000);
  expect(stops).toEqual([stopMs]);
});

test.each([
  ['spins', 1, true, [10_050]],
  ['spins on four cores', 4, true, [10_050]],
  ['is blocked', 0, false, [10_050]],
  ['spins with a tenth of a core', 0.1, true, [73_050]],
  ['gets no CPU', 0, true, []],
])('counts only the time in which a task runs or is blocked: one that %s', async (_, cores, wantsCpu, expected) => {
  const clock = new SimClock();
  const stops: number[] = [];
  const observe = () => ({ usedMs: Math.round(clock.monotonic() * cores), wantsCpu });
  const watchdog = new Watchdog(10_000, { clock, observe, onOverdue: () => stops.push(clock.monotonic()) });
  await clock.advance(600_000);
  watchdog.stop();
  expect(stops).toEqual(expected);
});

test('does not observe a task whose heartbeats are on time', async () => {
  const clock = new SimClock();
  const called = jest.fn(() => undefined);
  const watchdog = new Watchdog(10_000, { clock, observe: called, onOverdue: called });
  for (let beats = 0; beats < 20; beats += 1) await clock.advance(2_500).then(() => watchdog.beat());
  watchdog.stop();
  expect(called).not.toHaveBeenCalled();
});

test('does not count the time for which its own process was held up', async () => {
  const clock = new SimClock();
  const onOverdue = jest.fn();
  const watchdog = new Watchdog(10_000, { clock, observe: () => undefined, onOverdue });
  await clock.advance(4_000);
  const monotonic = clock.monotonic.bind(clock);
  jest.spyOn(clock, 'monotonic').mockImplementation(() => monotonic() + 60_000);
  await clock.advance(6_000);
  expect(onOverdue).not.toHaveBeenCalled();
  await clock.advance(50);
  expect(onOverdue).toHaveBeenCalledTimes(1);
  watchdog.stop();
});
