import { expect, test } from '@jest/globals';
import { defineTable, prepareRow, readRow, type RowIndexes } from './table.js';

const NOTES = defineTable<RowIndexes & { readonly value: unknown }>({ name: 'notes', key: () => 'a' });

test.each([
  ['an instance of Set', '', new Set([1])],
  ['an instance of Map', '.teams', { teams: new Map() }],
  ['an instance of Date', '', new Date(0)],
  ['an instance of Buffer', '', Buffer.of(1)],
  ['an instance of Error', '', new Error('a')],
  ['undefined', '[1]', [1, undefined]],
  ['NaN', '', Number.NaN],
  ['a bigint', '', 1n],
  ['a function', '.toJSON', { toJSON: () => 1 }],
  ['a symbol', '', Symbol('a')],
])('a row with %s is refused', (kind, path, value) => {
  expect(() => prepareRow(NOTES, { value })).toThrow(
    `row.value${path} cannot be stored as JSON, because it is ${kind}`,
  );
});

test('plain data is stored, and a row that has lost its map opens', () => {
  expect(prepareRow(NOTES, { value: { a: undefined, b: [null] } }).value).toBe('{"value":{"b":[null]}}');
  expect(readRow(NOTES, { key: 'a', value: '{"value":{}}', createIndex: 1, modifyIndex: 1 }).value).toEqual({});
});
