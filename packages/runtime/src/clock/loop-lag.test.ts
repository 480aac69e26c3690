import { expect, test } from '@jest/globals';
import { SimClock } from '../simulation/sim-clock.js';
import { LoopLag } from './loop-lag.js';

/** A clock that can simulate a late event loop. */
class LateClock extends SimClock {
  lateMs = 0;

  override monotonic(): number {
    return super.monotonic() + this.lateMs;
  }
}

test('reports how late each timer fires until it is stopped', async () => {
  const clock = new LateClock();
  const readings: number[] = [];
  const lag = new LoopLag({ clock, onLag: (ms) => void readings.push(ms) });
  lag.start();
  await clock.advance(700);
  expect(readings).toEqual([0, 0]);
  clock.lateMs = 700;
  await clock.advance(50);
  expect(readings).toEqual([0, 0, 700]);
  lag.stop();
  await clock.advance(1_000);
  expect(readings).toHaveLength(3);
  expect(clock.pending).toBe(0);
});

test('measures often only under load, and for two seconds after a stall', async () => {
  const clock = new LateClock();
  let [count, isBusy] = [0, false];
  new LoopLag({ clock, onLag: () => void (count += 1), isBusy: () => isBusy }, { busyMs: 20, quietMs: 500 }).start();
  const countMinute = async (): Promise<number> => {
    count = 0;
    await clock.advance(60_000);
    return count;
  };
  expect(await countMinute()).toBe(120);
  clock.lateMs = 500;
  expect(await countMinute()).toBe(116 + 100);
  isBusy = true;
  expect(await countMinute()).toBe(1 + 59_500 / 20);
});
