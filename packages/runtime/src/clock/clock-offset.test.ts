import { expect, test } from '@jest/globals';
import { describeOffset, isSkewed, majorityClock, offsetOfReply } from './clock-offset.js';

test('a slow round trip is not mistaken for an offset', () => {
  expect(offsetOfReply(11_000, 1_000, 11_000)).toEqual({ offsetMs: 5_000, errorMs: 5_000 });
  expect(isSkewed({ offsetMs: 5_000, errorMs: 5_000 })).toBe(false);
  expect(isSkewed({ offsetMs: -5_000, errorMs: 100 })).toBe(true);
});

test.each([undefined, null, '1', Number.NaN, 1e300])('%s is not a time', (time) => {
  expect(offsetOfReply(time, 0, 0)).toBeUndefined();
});

test.each([
  [[0], 1, 0],
  [[600_000, 0, 10], 3, 10],
  [[0, 10], 3, 10],
  [[-600_000, -600_000, 0, 5, 10], 5, 0],
  [[0], 3, undefined],
  [[0, 600_000], 2, undefined],
  [[0, 60_000, 120_000], 3, undefined],
  [[], 0, undefined],
])('the majority of %j, among %d clocks, is at %s', (offsets, total, expected) => {
  const clocks = offsets.map((offsetMs) => ({ offsetMs, errorMs: 1 }));
  expect(majorityClock(clocks, total)?.offsetMs).toBe(expected);
});

test.each([
  [599_700, '10m0s ahead of'],
  [-3_000, '3s behind'],
  [-172_800_000, '48h0m0s behind'],
])('%d ms is %s', (offsetMs, text) => {
  expect(describeOffset({ offsetMs, errorMs: 0 })).toBe(text);
});
