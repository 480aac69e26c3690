import { expect, test } from '@jest/globals';
import { SimClock } from '../simulation/sim-clock.js';
import { WakeableSleep } from './wakeable-sleep.js';

const create = () => {
  const clock = new SimClock();
  const pause = new WakeableSleep({ clock });
  const begin = (ms?: number): { ended: boolean } => {
    const state = { ended: false };
    const run = async (): Promise<void> => {
      await pause.wait(ms);
      state.ended = true;
    };
    void run();
    return state;
  };
  return { begin, clock, pause };
};

test('ends after the given time', async () => {
  const { begin, clock } = create();
  const wait = begin(100);
  await clock.advance(99);
  expect(wait.ended).toBe(false);
  await clock.advance(1);
  expect(wait.ended).toBe(true);
});

test('ends on wake-up and leaves no timer', async () => {
  const { begin, clock, pause } = create();
  const wait = begin(100);
  pause.wake();
  await clock.advance(0);
  expect(wait.ended).toBe(true);
  expect(clock.pending).toBe(0);
});

test('ends the next wait at once after an early wake-up, but only that one', async () => {
  const { begin, clock, pause } = create();
  pause.wake();
  const first = begin(100);
  await clock.advance(0);
  expect(first.ended).toBe(true);
  const second = begin(100);
  await clock.advance(99);
  expect(second.ended).toBe(false);
  await clock.advance(1);
  expect(second.ended).toBe(true);
});

test('without a time, only a wake-up ends the wait, and there is no timer', async () => {
  const { begin, clock, pause } = create();
  const wait = begin();
  expect(clock.pending).toBe(0);
  await clock.advance(1_000_000);
  expect(wait.ended).toBe(false);
  pause.wake();
  await clock.advance(0);
  expect(wait.ended).toBe(true);
});

test('does not wait for 0 ms', async () => {
  const { clock, pause } = create();
  await pause.wait(0);
  expect(clock.pending).toBe(0);
});
