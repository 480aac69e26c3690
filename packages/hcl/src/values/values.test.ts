import { describe, expect, test } from '@jest/globals';
import { BudgetError } from '../evaluation/budget.js';
import { divide, fromInteger, parseNumber, remainder, toDouble, toInteger, type BigFloat } from './big-float.js';
import { convert } from './convert.js';
import { equals, setOfValues } from './equal.js';
import { formatNumber } from './format-number.js';
import { fromPlain, toPlain } from './plain.js';
import { ANY, BOOL, listOf, mapOf, NUMBER, setOf, TEXT, type Type } from './type.js';
import { unify } from './unify.js';
import { list, NULL, number, object, text, tuple, typeOf, weightOf, type Value } from './value.js';

const read = (source: string): BigFloat => parseNumber(source) as BigFloat;

describe('numbers', () => {
  test.each([
    ['1.50', '1.5'],
    ['1e21', '1000000000000000000000'],
    ['1e-20', '0.00000000000000000001'],
    ['0644', '644'],
    ['-0', '0'],
    ['+5.0e1', '50'],
    ['.5e1', '5'],
    ['9007199254740993', '9007199254740993'],
    ['0.123456789012345678901234567890123456789', '0.123456789012345678901234567890123456789'],
  ])('prints %s as %s', (source, printed) => expect(formatNumber(read(source))).toBe(printed));

  test.each(['', ' 5', '5 ', '0x10', '1_000', '.', 'e5', '1e', 'Infinity', '--1'])(
    'rejects %j as a number',
    (source) => {
      expect(parseNumber(source)).toBeUndefined();
    },
  );

  test.each(['1e4097', '1e-4097', `1e${'9'.repeat(400)}`, '7'.repeat(10_000)])(
    'refuses to work out %.12s…',
    (source) => {
      expect(() => parseNumber(source)).toThrow(BudgetError);
    },
  );

  test('prints a third with as many digits as 512 bits can distinguish', () => {
    expect(formatNumber(divide(read('1'), read('3')) as BigFloat)).toMatch(/^0\.3{150,}\d?$/);
    expect(divide(read('1'), read('0'))).toBeUndefined();
    expect(remainder(read('1'), read('0'))).toBeUndefined();
  });

  test('converts a number beyond the range of doubles to infinity', () => {
    expect(toDouble(read('1e400'))).toBe(Infinity);
    expect(toDouble(read('-1e400'))).toBe(-Infinity);
    expect(toInteger(read('0.5'))).toBeUndefined();
  });
});

describe('convert', () => {
  const port = fromPlain({ host: 'pg', port: '5432', extra: 1 });
  const wanted: Type = {
    kind: 'object',
    attributes: new Map([
      ['host', TEXT],
      ['port', NUMBER],
    ]),
  };

  test.each<[unknown, Type, unknown]>([
    [1.5, TEXT, '1.5'],
    [true, TEXT, 'true'],
    ['010', NUMBER, 10],
    ['1', BOOL, true],
    ['false', BOOL, false],
    [[1, 'a'], listOf(TEXT), ['1', 'a']],
    [['b', 'a', 'b'], setOf(TEXT), ['a', 'b']],
    [{ a: 1 }, mapOf(TEXT), { a: '1' }],
    [[null], listOf(TEXT), [null]],
    [['1', 2], { kind: 'tuple', elements: [NUMBER, TEXT] }, [1, '2']],
  ])('converts %j to %j', (from, type, to) => {
    const converted = convert(fromPlain(from), type);
    expect(toPlain(converted)).toEqual(to);
    expect(typeOf(converted)).toEqual(type);
  });

  test('keeps only the attributes of an object type', () => {
    expect(toPlain(convert(port, wanted))).toEqual({ host: 'pg', port: 5432 });
  });

  test.each<[unknown, Type, string]>([
    ['many', NUMBER, 'a number is required'],
    ['yes', BOOL, 'a bool is required'],
    ['True', BOOL, 'a bool is required; to convert from string, use lowercase "true"'],
    [true, NUMBER, 'number required, but have bool'],
    [1, BOOL, 'bool required, but have number'],
    [['a'], TEXT, 'string required, but have tuple'],
    ['a', listOf(TEXT), 'list of string required, but have string'],
    [[['a']], listOf(TEXT), 'string required, but have tuple'],
    [[], mapOf(NUMBER), 'map of number required, but have tuple'],
    [{ host: 'pg' }, wanted, 'attribute "port" is required'],
    [{}, wanted, 'attributes "host" and "port" are required'],
    [[1], { kind: 'tuple', elements: [] }, 'a tuple of 0 elements is required, but have 1'],
  ])('rejects %j as %j', (from, type, message) => {
    expect(() => convert(fromPlain(from), type)).toThrow(message);
  });
});

describe('unify', () => {
  test.each<[unknown[], unknown[]]>([
    [
      [1, 'two'],
      ['1', 'two'],
    ],
    [
      [['a'], []],
      [['a'], []],
    ],
    [
      [{ a: 1 }, { a: 'x' }],
      [{ a: '1' }, { a: 'x' }],
    ],
    [
      [{ a: 1 }, { b: 'x' }],
      [{ a: '1' }, { b: 'x' }],
    ],
    [
      [
        [1, 'a'],
        ['b', null],
      ],
      [
        ['1', 'a'],
        ['b', null],
      ],
    ],
    [
      [null, 'x'],
      [null, 'x'],
    ],
  ])('%j', (values, expected) =>
    expect(unify(values.map((value) => fromPlain(value)))?.map(toPlain)).toEqual(expected),
  );

  test.each<[unknown[]]>([[[1, true]], [[['a'], { a: 1 }]], [[{ a: 1 }, { a: [1] }]], [['a', []]]])(
    'nothing in common: %j',
    (values) => expect(unify(values.map((value) => fromPlain(value)))).toBeUndefined(),
  );
});

describe('equals', () => {
  test.each<[unknown, unknown, boolean]>([
    ['1', 1, false],
    [[1, { a: 'x' }], [1, { a: 'x' }], true],
    [[1], [1, 2], false],
    [{ a: 1 }, { b: 1 }, false],
    [null, null, true],
    [null, false, false],
  ])('%j and %j: %s', (a, b, same) => expect(equals(fromPlain(a), fromPlain(b))).toBe(same));

  test('sorts sets', () => {
    const inOrder = (items: unknown[]): unknown =>
      toPlain(
        setOfValues(
          ANY,
          items.map((item) => fromPlain(item)),
        ),
      );
    expect(inOrder([10, 9, 1, 9])).toEqual([1, 9, 10]);
    expect(inOrder(['b', 'a', 'B'])).toEqual(['B', 'a', 'b']);
    expect(inOrder([true, false])).toEqual([false, true]);
  });
});

describe('plain values', () => {
  test('keep 64-bit integers exact', () => {
    const plain = (source: string): unknown => toPlain(number(read(source)));
    expect(plain('9223372036854775807')).toBe(9223372036854775807n);
    expect(plain('-9223372036854775808')).toBe(-9223372036854775808n);
    expect(plain('9223372036854775808')).toBe(9223372036854775808);
    expect(plain('9007199254740991')).toBe(9007199254740991);
    expect(() => plain('1e400')).toThrow('a number below 1.8e308 is required');
  });

  test('accept keys with any name', () => {
    expect(toPlain(object([['__proto__', text('x')]]))).toEqual(JSON.parse('{"__proto__":"x"}'));
  });

  test('reject an array that contains itself', () => {
    const endless: unknown[] = [];
    endless.push(endless);
    expect(() => fromPlain(endless)).toThrow(BudgetError);
  });
});

test('rejects repetitive values before they use too much memory', () => {
  let value: Value = NULL;
  expect(() => {
    for (let n = 0; n < 100; n += 1) value = tuple([value, value]);
  }).toThrow(BudgetError);
  expect(weightOf(value)).toBeLessThan(5_000_000);
  value = number(fromInteger(1));
  expect(() => {
    for (let n = 0; n < 101; n += 1) value = list(ANY, [value]);
  }).toThrow('nested more than 100 levels');
});
