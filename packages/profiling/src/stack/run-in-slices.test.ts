import { afterEach, expect, jest, test } from '@jest/globals';
import { runInSlices } from './run-in-slices.js';

afterEach(() => void jest.restoreAllMocks());

test.each([
  [0, 2],
  [100, 25],
  [1_000, 40],
])('after %i ms of other work in a turn, a slice takes %i ms', async (otherMs, sliceMs) => {
  let [nowMs, workedMs] = [0, 0];
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  function* work() {
    for (let left = 50; left > 0; left -= 1) yield void ([nowMs, workedMs] = [nowMs + 1, workedMs + 1]);
  }
  setImmediate(() => (nowMs += otherMs));
  const done = runInSlices(work());
  await new Promise((resolve) => setImmediate(() => setImmediate(() => resolve(undefined))));
  expect(workedMs).toBe(sliceMs);
  await done;
});
