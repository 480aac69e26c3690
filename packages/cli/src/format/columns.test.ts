import { expect, test } from '@jest/globals';
import { formatColumns, formatKeyValues } from './columns.js';

test('makes columns as wide as their widest cell and does not pad the last one', () => {
  expect(
    formatColumns([
      ['Name', 'Port'],
      ['a.global', '1'],
      ['é', '22'],
    ]),
  ).toBe('Name      Port\na.global  1\né         22');
  expect(formatColumns([])).toBe('');
});

test('aligns keys and values at the equals sign', () => {
  expect(
    formatKeyValues([
      ['a', '1'],
      ['long', '2'],
    ]),
  ).toBe('a    = 1\nlong = 2');
});
