import { expect, test } from '@jest/globals';
import { dueAtMs, retryMs } from './renewal-schedule.js';

test('a certificate is due shortly after half of its lifetime', () => {
  expect([0, 1].map((jitter) => Math.round(dueAtMs({ fromMs: 1_000, toMs: 2_000 }, jitter)))).toEqual([1_500, 1_550]);
});

test('retries back off to ten minutes, or to a tenth of a short lifetime', () => {
  const waits = (toMs: number) => [1, 2, 3, 5_000].map((failures) => retryMs({ fromMs: 0, toMs }, failures, 1));
  expect(waits(90 * 86_400_000)).toEqual([1_000, 2_000, 4_000, 600_000]);
  expect(waits(30_000)).toEqual([1_000, 2_000, 3_000, 3_000]);
});
