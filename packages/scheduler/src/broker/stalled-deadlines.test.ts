import { expect, jest, test } from '@jest/globals';
import { StallingClock } from '@steppe/testing';
import { Deadlines } from './deadlines.js';

test('a stall of this process does not count against a deadline', async () => {
  const clock = new StallingClock();
  const onOver = jest.fn();
  new Deadlines({ clock, afterMs: 60_000, onOver }).begin('a');
  await clock.stall(600_000);
  await clock.advance(57_000);
  expect(onOver).not.toHaveBeenCalled();
  await clock.advance(3_000);
  expect(onOver).toHaveBeenCalledWith('a');
});
