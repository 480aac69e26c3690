import { expect, test } from '@jest/globals';
import type { Clock } from './clock.js';
import { Turns } from './turns.js';

/** A manual clock whose timers fire on the next event loop iteration. */
function clockAt() {
  const time = { ms: 0 };
  const clock: Pick<Clock, 'monotonic' | 'setTimer'> = {
    monotonic: () => time.ms,
    setTimer: (ms, callback) => {
      const timer = setImmediate(callback);
      time.ms += ms;
      return { cancel: () => clearImmediate(timer) };
    },
  };
  return { clock: clock as Clock, time };
}

test('a turn ends after its time, and the next one begins after other tasks have run', async () => {
  const { clock, time } = clockAt();
  const turns = new Turns(clock);
  time.ms = 4;
  expect(turns.isOver).toBe(false);
  time.ms = 5;
  expect(turns.isOver).toBe(true);
  let others = 0;
  setImmediate(() => (others += 1));
  await turns.next();
  expect([others, turns.isOver]).toEqual([1, false]);
  time.ms = 10;
  expect(turns.isOver).toBe(true);
});

test('waiting for the next turn can be aborted', async () => {
  const turns = new Turns(clockAt().clock, 1);
  await expect(turns.next({ signal: AbortSignal.abort(new Error('the lead is lost')) })).rejects.toThrow(
    'the lead is lost',
  );
});
