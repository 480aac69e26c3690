import { expect, test } from '@jest/globals';
import { SeenBroadcasts } from './seen-broadcasts.js';

test('remembers exactly the serials that were added', () => {
  const seen = new SeenBroadcasts();
  expect(seen.has(1)).toBe(false);
  for (const serial of [1, 32, 33, 60_000]) seen.add(serial);
  expect([1, 2, 31, 32, 33, 34, 59_999, 60_000].filter((serial) => seen.has(serial))).toEqual([1, 32, 33, 60_000]);
});

test('ignores news without a serial', () => {
  const seen = new SeenBroadcasts();
  seen.add(undefined);
  expect(seen.has(undefined)).toBe(false);
});

test('remembers at least the last 32,768 serials, and never confuses an older serial with a newer one', () => {
  const seen = new SeenBroadcasts();
  for (let serial = 1; serial <= 200_000; serial += 1) {
    if (serial % 3 !== 0) seen.add(serial);
  }
  for (let serial = 200_000 - 32_768; serial <= 200_000; serial += 1) {
    if (seen.has(serial) !== (serial % 3 !== 0)) throw new Error(`wrong about ${serial}`);
  }
  expect([1, 2, 100_000, 200_001, 300_000].some((serial) => seen.has(serial))).toBe(false);
  seen.add(1);
  expect(seen.has(1)).toBe(false);
});

test('forgets everything when a serial is far ahead, or on request', () => {
  const seen = new SeenBroadcasts();
  seen.add(5);
  seen.add(4_000_000_000);
  expect([seen.has(5), seen.has(4_000_000_000)]).toEqual([false, true]);
  seen.clear();
  expect(seen.has(4_000_000_000)).toBe(false);
});
