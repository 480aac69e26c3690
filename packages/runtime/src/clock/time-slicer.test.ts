import { expect, test } from '@jest/globals';
import type { Clock } from './clock.js';
import { TimeSlicer } from './time-slicer.js';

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
  const slicer = new TimeSlicer(clock);
  time.ms = 4;
  expect(slicer.isOver).toBe(false);
  time.ms = 5;
  expect(slicer.isOver).toBe(true);
  let others = 0;
  setImmediate(() => (others += 1));
  await slicer.next();
  expect([others, slicer.isOver]).toEqual([1, false]);
  time.ms = 10;
  expect(slicer.isOver).toBe(true);
});

test('waiting for the next turn can be aborted', async () => {
  const slicer = new TimeSlicer(clockAt().clock, 1);
  await expect(slicer.next({ signal: AbortSignal.abort(new Error('leadership lost')) })).rejects.toThrow(
    'leadership lost',
  );
});
