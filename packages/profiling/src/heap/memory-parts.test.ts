import { expect, test } from '@jest/globals';
import { memoryParts } from './memory-parts.js';

const USAGE = { rss: 1_000, heapTotal: 300, heapUsed: 200, arrayBuffers: 400, external: 410 };

test('the parts and the samples add up to the resident size', () => {
  expect(Object.fromEntries(memoryParts(USAGE, 150, [30, undefined, 20], 40))).toEqual({
    '(buffers)': 400,
    '(heap not sampled)': 50,
    '(heap unused)': 100,
    '(other threads)': 50,
    '(external strings and data)': 10,
    '(freed after heap snapshots)': 40,
    '(native and other)': 200,
  });
});

test('no part is negative if the samples or the buffers are larger than what is resident', () => {
  expect(memoryParts({ ...USAGE, rss: 500, external: 400 }, 350, [], 40)).toEqual([['(buffers)', 400]]);
});
