import { expect, test } from '@jest/globals';
import { NAMESPACE_WIRE } from '@steppe/domain';
import { NAMESPACES } from '../tables/scheduling.js';
import { pageOf } from './list.js';

test.each([
  ['abd', 'b', false, 'bd'],
  ['abd', 'c', false, 'd'],
  ['abd', 'c', true, 'ba'],
  ['abd', 'e', false, ''],
  ['bda', 'c', false, 'bda'],
])('the page of %s from %s, reversed: %s, is "%s"', (names, nextToken, reverse, expected) => {
  const all = names.split('').map((name) => ({ ...NAMESPACE_WIRE.empty, name }));
  const { rows } = pageOf(NAMESPACES, all, { nextToken, reverse }, { view: (row) => row });
  expect(rows.map(({ name }) => name).join('')).toBe(expected);
});
