import { afterEach, expect, jest, test } from '@jest/globals';
import { SimClock } from '../simulation/sim-clock.js';
import type { Clock } from './clock.js';
import { ListeningTimers } from './listening-timers.js';
import { peerTimers } from './peer-timers.js';

/** An event loop that runs its timers once in each turn. */
class Loop implements Clock {
  readonly #timers = new Set<{ readonly dueMs: number; readonly callback: () => void }>();
  #nowMs = 0;
  readonly now = (): number => this.#nowMs;
  readonly monotonic = this.now;

  constructor({ isReal = true } = {}) {
    if (isReal) jest.spyOn(performance, 'now').mockImplementation(this.now);
  }

  /** Fires only once, which is enough for `onBeat`. */
  setTicker(ms: number, callback: () => void) {
    return this.setTimer(ms, callback);
  }

  setTimer(ms: number, callback: () => void) {
    const timer = { dueMs: this.#nowMs + ms, callback };
    this.#timers.add(timer);
    return { cancel: () => void this.#timers.delete(timer) };
  }

  turn(ms: number, count = 1): void {
    for (let turn = 0; turn < count; turn += 1) {
      this.#nowMs += ms;
      for (const timer of [...this.#timers].filter(({ dueMs }) => dueMs <= this.#nowMs)) {
        if (this.#timers.delete(timer)) timer.callback();
      }
    }
  }
}

afterEach(() => void jest.restoreAllMocks());

function setOn(clock: Clock, timers = peerTimers(clock)) {
  const fired: number[] = [];
  return { fired, timer: timers.setTimer(500, () => fired.push(clock.monotonic())) };
}

test('a process that is not busy notices a silent peer on time, and leaves nothing running', async () => {
  const clock = new SimClock();
  const { fired } = setOn(clock);
  await clock.advance(500);
  expect([fired, clock.pending]).toEqual([[500], 0]);
});

test("a test's clock that jumps past the deadline fires the timer at once", () => {
  const loop = new Loop({ isReal: false });
  const fired: string[] = [];
  peerTimers(loop).setTimer(3_600_000, () => fired.push('fired'));
  loop.turn(4_000_000);
  expect(fired).toEqual(['fired']);
});

test('a reply that is read after the timer was due still cancels it', () => {
  const loop = new Loop();
  const { fired, timer } = setOn(loop);
  loop.turn(550, 2);
  timer.cancel();
  loop.turn(550, 10);
  expect(fired).toEqual([]);
});

test('under lasting load, a timer fires four turns later', () => {
  const loop = new Loop();
  const { fired } = setOn(loop);
  loop.turn(550, 100);
  expect(fired).toEqual([5 * 550]);
});

test.each([
  { stallMs: 600, firedMs: 703 },
  { stallMs: 60_000, firedMs: 60_503 },
])('a timer makes up for its delay after a stall of $stallMs ms, by at most its length', ({ stallMs, firedMs }) => {
  const loop = new Loop();
  const { fired } = setOn(loop);
  loop.turn(stallMs);
  loop.turn(1, 1_000);
  expect(fired).toEqual([firedMs]);
});

test('a timer on listening time also waits for the reply, after a turn that is too short to count as a stall', () => {
  const loop = new Loop();
  const { fired } = setOn(loop, new ListeningTimers(loop));
  loop.turn(300, 2);
  expect(fired).toEqual([]);
  loop.turn(1, 10);
  expect(fired).toEqual([604]);
});
