import { describe, expect, test } from '@jest/globals';
import { defineTable, prepareRow, readRow } from './table.js';

interface Thing {
  readonly id: string;
  readonly parts: readonly string[];
  readonly createIndex: number;
  readonly modifyIndex: number;
}

const things = defineTable<Thing>({ name: 'things', key: ({ id }) => id });
const stored = (value: string) => ({ key: 'a', value, createIndex: 3, modifyIndex: 5 });

describe('a stored row', () => {
  test('is decoded with its indexes, and frozen completely', () => {
    const row = readRow(things, stored('{"id":"a","parts":["b"]}'));
    expect(row).toEqual({ id: 'a', parts: ['b'], createIndex: 3, modifyIndex: 5 });
    expect([Object.isFrozen(row), Object.isFrozen(row.parts)]).toEqual([true, true]);
  });

  test('may come from a codec that freezes it', () => {
    const codec = { encode: () => 'a', decode: (id: string) => Object.freeze({ id, parts: [] }) };
    expect(readRow({ ...things, codec }, stored('a'))).toEqual({
      id: 'a',
      parts: [],
      createIndex: 3,
      modifyIndex: 5,
    });
  });

  test('is named by table and key if it is corrupt, without quoting its text', () => {
    const [secret, corrupted] = ['hunter2', '{"id":"hunter2'];
    let failure: unknown;
    try {
      readRow(things, stored(corrupted));
    } catch (error) {
      failure = error;
    }
    expect(failure).toMatchObject({
      detail: { code: 'STATE_ROW_INVALID', table: 'things', key: 'a' },
      message: 'row a of things cannot be read: it is not JSON',
    });
    expect((failure as Error).cause).toBeUndefined();
    expect(JSON.stringify(failure)).not.toContain(secret);
  });

  test('is rejected with the message of its codec', () => {
    const codec = {
      encode: () => '',
      decode: () => {
        throw new TypeError('no thing');
      },
    };
    expect(() => readRow({ ...things, codec }, stored('{}'))).toThrow('row a of things cannot be read: no thing');
  });
});

test('replaces a field written as 0 by the index of the write', () => {
  const stamped = defineTable<Thing & { readonly changedAt: number }>({
    name: 'stamped',
    key: ({ id }) => id,
    writeIndex: 'changedAt',
  });
  expect(readRow(stamped, stored('{"id":"a","parts":[],"changedAt":0}')).changedAt).toBe(5);
  expect(readRow(stamped, stored('{"id":"a","parts":[],"changedAt":4}')).changedAt).toBe(4);
});

test('prepares a row exactly as it will be read, apart from its indexes', () => {
  const row = { id: 'a', parts: ['b'], createIndex: 8, modifyIndex: 9 };
  expect(prepareRow(things, row)).toEqual({
    table: things,
    key: 'a',
    value: '{"id":"a","parts":["b"]}',
    content: { id: 'a', parts: ['b'] },
  });
  expect(() => prepareRow(things, { id: '', parts: [] })).toThrow('a key of things must have 1 to 8192 bytes');
});

test.each(['', 'Things', '1st', 'a-b', 'x'.repeat(64)])('rejects the table name %j', (name) => {
  expect(() => defineTable<Thing>({ name, key: ({ id }) => id })).toThrow(`invalid table name: ${name}`);
});
