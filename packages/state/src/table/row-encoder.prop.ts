import { expect, test } from '@jest/globals';
import { duration, integer, list, object, optional, text } from '@steppe/domain';
import { textMap, wireSchema } from '@steppe/domain/internal';
import fc from 'fast-check';
import { schemaCodec } from './wire-codec.js';

const PART = wireSchema({
  name: text('Name'),
  mode: text('Mode', 'auto'),
  count: optional(integer('Count')),
  waitMs: duration('Wait'),
  meta: textMap('Meta'),
});
const ROW = wireSchema({
  id: text('ID'),
  one: object('One', PART),
  sparse: object('Sparse', PART, { sparse: true }),
  many: list('Many', PART),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});
const codec = schemaCodec(ROW, 'Row', { required: ['Many'] });

const word = fc.constantFrom('', 'auto', '__proto__', '\ud800');
const part = fc.oneof(
  fc.constant(PART.empty),
  fc.record({
    name: word,
    mode: word,
    count: fc.constantFrom(undefined, 0, 1, Number.NaN),
    waitMs: fc.constantFrom(0, 1e-9, 1.23456789),
    meta: fc.dictionary(word, word, { maxKeys: 2 }),
  }),
);
const maybePart = fc.option(part, { nil: undefined });
const change = fc.record(
  { id: word, one: maybePart, sparse: maybePart, many: fc.array(part, { maxLength: 3 }) },
  { requiredKeys: [] },
);
const reread = (json: string): string => JSON.stringify(ROW.decode(JSON.parse(json), 'Row'));

test('a row reads like its complete JSON, now and after a restart, whatever the rows before it', () => {
  fc.assert(
    fc.property(fc.array(change), (changes) => {
      let row = ROW.empty;
      for (const each of changes) {
        row = { ...row, ...each };
        const stored = codec.encode(row);
        expect(reread(stored)).toBe(reread(ROW.write(row)));
        expect(JSON.stringify(codec.decode(stored))).toBe(reread(stored));
      }
    }),
  );
});

test('required fields are stored, and so are defaults that a later release may change', () => {
  expect(codec.encode({ ...ROW.empty, one: PART.empty })).toBe('{"Many":null,"One":{"Mode":"auto"}}');
});

test('rows share their equal parts with each other, but nothing with the caller', () => {
  const meta = { a: '1' };
  const row = { ...ROW.empty, one: Object.freeze({ ...PART.empty, meta }) };
  const [first, second] = [row, row].map((each) => codec.decode(codec.encode(each)));
  expect(second).not.toBe(first);
  expect(second?.one).toBe(first?.one);
  meta.a = '2';
  expect([first, codec.decode(codec.encode(row))].map((each) => each?.one?.meta['a'])).toEqual(['1', '2']);
});

test('an invalid row is rejected every time, and does not affect the next', () => {
  const store = (fields: object): unknown =>
    codec.decode(codec.encode({ ...ROW.empty, one: { ...PART.empty, ...fields } })).one;
  for (const count of [0.5, 0.5]) expect(() => store({ count })).toThrow('Row.One.Count must be an integer');
  expect(() => store({ name: 'new', waitMs: Number.NaN })).toThrow('NaN');
  expect(store({ name: 'new' })).toEqual({ ...PART.empty, name: 'new' });
});
