import { expect, test } from '@jest/globals';
import type { UsagePoint } from './usage.js';
import { USAGE_POINTS, UsageRing } from './usage-ring.js';

const pointOf = (used: number | null, reserved = 100): UsagePoint => ({
  cpu: { used, reserved, total: null },
  memory: { used: used === null ? null : used * 2 ** 30, reserved, total: 2 ** 40 },
});

test('slots without a point and unknown values are gaps', () => {
  const ring = new UsageRing();
  expect(ring.history().points).toEqual([]);
  ring.record(1_000, pointOf(0));
  ring.record(1_001, pointOf(null, 200));
  ring.record(1_003, pointOf(3, 200));
  expect(ring.history(1_004)).toEqual({
    firstSlot: 1_000,
    points: [pointOf(0), pointOf(null, 200), null, pointOf(3, 200), null],
  });
});

test('keeps one hour, and shows no older value in a gap', () => {
  const ring = new UsageRing();
  for (let slot = 0; slot < 1_000; slot += 1) if (slot !== 900) ring.record(slot, pointOf(slot, slot >> 4));
  const { firstSlot, points } = ring.history();
  expect(firstSlot).toBe(1_000 - USAGE_POINTS);
  expect(points).toHaveLength(USAGE_POINTS);
  for (const [position, point] of points.entries()) {
    const slot = firstSlot + position;
    expect(point).toEqual(slot === 900 ? null : pointOf(slot, slot >> 4));
  }
  expect(ring.history(999 + USAGE_POINTS).points).toEqual([]);
});

test('a clock that is set back drops the points of the future', () => {
  const ring = new UsageRing();
  for (const slot of [500, 501, 502, 503]) ring.record(slot, pointOf(1));
  ring.record(501, pointOf(2));
  expect(ring.history()).toEqual({ firstSlot: 500, points: [pointOf(1), pointOf(2)] });
  ring.record(7, pointOf(3));
  expect(ring.history()).toEqual({ firstSlot: 7, points: [pointOf(3)] });
});
