import { expect, test } from '@jest/globals';
import type { Table } from '../table/table.js';
import { compileFilter } from './filter.js';
import { readList } from './list.js';
import type { StateReader } from '../store/state-snapshot.js';

const repeated = (count: number, term: string): string => Array.from({ length: count }, () => term).join(' or ');

test('the patterns of a filter share one budget', () => {
  const costly = `Name matches "(?i)${'[B-\u{1e900}]'.repeat(7)}"`;
  expect(() => compileFilter(repeated(3, costly))).toThrow('the limit is 20000 steps in total');
  expect(() => compileFilter(repeated(65, 'Name not matches a'))).toThrow('more than 64 regular expressions');
  expect(compileFilter(repeated(64, 'Name matches "^web-[0-9]+$"')).matches({ Name: 'web-1' })).toBe(true);
});

test.each([
  ['a large pattern on a long text', 'Text matches "[ab]{900}c"'],
  ['searches in nested loops', 'any Tags as a { any Tags as b { "x" in Text } }'],
])('the work for one row is limited: %s', (_, expression) => {
  const row = { Text: 'a'.repeat(50_000), Tags: Array.from({ length: 100 }, String) };
  expect(() => compileFilter(expression).matches(row)).toThrow('limit of 10000000 steps for one object');
});

test('the work for one list is limited', () => {
  const filter = compileFilter('"a" in Text');
  const row = { Text: 'a'.repeat(16_000_000) };
  expect(() => Array.from({ length: 2_000 }, () => filter.matches(row))).toThrow('steps for one list');
});

test('a list compiles no pattern until the caller can see a row', () => {
  const reader = { range: () => [{}], tableIndex: () => 1 } as unknown as StateReader;
  const list = (isVisible: boolean) =>
    readList(reader, {} as Table, { filter: 'Name matches "("' }, { where: () => isVisible, view: () => ({}) });
  expect(list(false).rows).toEqual([]);
  expect(() => list(true)).toThrow('invalid regular expression');
});
