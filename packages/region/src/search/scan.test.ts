import { expect, test } from '@jest/globals';
import { runSync } from '@steppe/runtime/internal';
import { firstOf, Scan } from './scan.js';

const NUMBERS = Array.from({ length: 100 }, (_, n) => n);
const tens = Scan.of(NUMBERS, (n) => (n % 10 === 0 ? n : undefined));

test('a scan is an iterable of the items that it picks', () => {
  expect([...Scan.of(tens, (n) => (n < 30 ? `${n}` : undefined))]).toEqual(['0', '10', '20']);
  expect(runSync(firstOf(tens, 2))).toEqual({ items: [0, 10], isTruncated: true });
  expect(runSync(firstOf([1, 2], 2))).toEqual({ items: [1, 2], isTruncated: false });
});

test('a search can pause at every row, even if it finds nothing', () => {
  const nothing = Scan.of(tens, () => undefined);
  expect([...firstOf(nothing, 1)]).toHaveLength(NUMBERS.length);
});
