import { expect, test } from '@jest/globals';
import { decisionsOf, totalOf } from './decisions.js';

test('names what happens to the allocations of all task groups', () => {
  const total = totalOf([
    { Canary: 1, Ignore: 1_200 },
    { Canary: 1, InPlaceUpdate: 1, Stop: 0 },
  ]);
  expect(decisionsOf(total)).toBe('2 canaries, 1 in-place update, 1,200 unchanged');
  expect(decisionsOf(totalOf([]))).toBe('');
});
