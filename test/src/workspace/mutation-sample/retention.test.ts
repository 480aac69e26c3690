import { expect, test } from '@jest/globals';
import { isExpired } from './retention.js';

test('many copies expire, and a single one does not', () => {
  expect([isExpired(5), isExpired(1)]).toEqual([true, false]);
});
