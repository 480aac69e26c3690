import { expect, test } from '@jest/globals';
import { countObjects } from './count-objects.js';
import { HEAP_INTERVAL_BYTES } from './heap-sampler.js';

const objectsOf = (size: number, samples: number): number =>
  Math.round(samples / (1 - Math.exp(-size / HEAP_INTERVAL_BYTES)));

/** Counts from what V8 reports for so many samples of each size. */
function countFrom(sizes: readonly number[], samples: number): number {
  const weights = sizes.map((size): [number, number] => [size * objectsOf(size, 1), samples]);
  const total = sizes.reduce((sum, size) => sum + size * objectsOf(size, samples), 0);
  return countObjects(weights, total, HEAP_INTERVAL_BYTES);
}

test.each([16, 24, 32, 40, 48, 56, 64, 72, 80, 96, 8_000_000])(
  'one sample of %i bytes gives the right count',
  (size) => {
    expect(countFrom([size], 1)).toBe(objectsOf(size, 1));
  },
);

test.each([[[88]], [[1_016]], [[8_016]], [[100_016]], [[24, 40, 88, 1_016]]])(
  'the total tells sizes with the same weight apart: %j',
  (sizes) => {
    const expected = sizes.reduce((sum, size) => sum + objectsOf(size, 20), 0);
    expect(countFrom(sizes, 20) / expected).toBeCloseTo(1, 2);
  },
);
