import { describe, expect, test } from '@jest/globals';
import { Secret } from '@steppe/values';
import type { LogFields } from '@steppe/runtime';
import type { LogRecord } from '../record/log-record.js';
import { jsonFormat } from './json-line.js';
import { LocalTime } from './local-time.js';

const TIME = Date.UTC(2031, 4, 6, 7, 8, 9) + 123.456;

const format = (record: Partial<LogRecord>, zoneMinutes = 0): string =>
  jsonFormat(new LocalTime(() => zoneMinutes))(
    { level: 'warn', time: TIME, name: 'nomad.raft', message: 'm', implied: [], fields: {}, ...record },
    { location: false },
  );

/** The text of a value in a line with only that field. */
const rendered = (value: unknown): string => {
  const line = format({ name: '', fields: { k: value } });
  const start = '{"@level":"warn","@message":"m","@timestamp":"2031-05-06T07:08:09.123456Z","k":';
  expect(line.slice(0, start.length)).toBe(start);
  expect(line.endsWith('}\n')).toBe(true);
  return line.slice(start.length, -2);
};

describe('JSON line', () => {
  test('sorts keys and prints microseconds', () => {
    const fields: LogFields = { reason: 'queue full', peer: '10.0.0.7:4647', elapsed: 1_250_000_000n };
    expect(format({ message: 'heartbeat late', fields })).toBe(
      '{"@level":"warn","@message":"heartbeat late","@module":"nomad.raft","@timestamp":"2031-05-06T07:08:09.123456Z","elapsed":1250000000,"peer":"10.0.0.7:4647","reason":"queue full"}\n',
    );
  });

  test('escapes the characters that terminals interpret', () => {
    expect(rendered('\u001b\u007f\u009b\u202e')).toBe(String.raw`"\u001b\u007f\u009b\u202e"`);
  });

  test('sorts keys by bytes: digits before @, and @ before letters', () => {
    const fields: LogFields = { b: 1, A: 2, '0': 3, '\u{1f600}': 4, '\uffee': 5 };
    const keys = [...format({ name: '', fields }).matchAll(/"([^"]+)":/g)].map((match) => match[1]);
    expect(keys.filter((key) => key !== '2031-05-06T07' && key !== '08')).toEqual([
      '0',
      '@level',
      '@message',
      '@timestamp',
      'A',
      'b',
      '\uffee',
      '\u{1f600}',
    ]);
  });

  test('omits @module for an empty name', () => {
    expect(format({ name: '' })).not.toContain('@module');
  });

  test.each([
    [120, '2031-05-06T09:08:09.123456+02:00'],
    [-210, '2031-05-06T03:38:09.123456-03:30'],
  ])('prints a zone offset of %d minutes with a colon', (minutes, expected) => {
    expect(JSON.parse(format({}, minutes))).toMatchObject({ '@timestamp': expected });
  });

  test('pads the time of a clock without microseconds', () => {
    expect(format({ time: Date.UTC(2031, 4, 6, 7, 8, 9, 7) })).toContain('"2031-05-06T07:08:09.007000Z"');
  });

  test('the last field with a name wins', () => {
    const line = format({ implied: [['x', 1]], fields: { x: 2 } });
    expect(JSON.parse(line)).toMatchObject({ x: 2 });
    expect(line.match(/"x":/g)).toHaveLength(1);
  });

  test.each(['@level', '@message', '@module', '@timestamp', '@caller', '@seq', '@gap', '@agent', '@Level'])(
    'a field named %s does not speak for the record',
    (key) => {
      const expected: unknown = { ...JSON.parse(format({})), [`field.${key}`]: 'mine' };
      for (const record of [{ fields: { [key]: 'mine' } }, { implied: [[key, 'mine'] as const] }]) {
        expect(JSON.parse(format(record))).toEqual(expected);
        expect(format(record).split(`"${key}"`).length).toBeLessThan(3);
      }
    },
  );

  test.each<[string, unknown, string]>([
    ['markup', '<a>&', '"\\u003ca\\u003e\\u0026"'],
    ['line separators', '\u2028\u2029', '"\\u2028\\u2029"'],
    ['invalid Unicode', 'a\ud800b', '"a\\ufffdb"'],
    ['controls', '\u0001\n\t"\\', '"\\u0001\\n\\t\\"\\\\"'],
    ['an error', new Error('it <broke>'), '"it \\u003cbroke\\u003e"'],
    ['bytes', new Uint8Array([1, 2, 3]), '"AQID"'],
    ['a bigint', 18_446_744_073_709_551_615n, '18446744073709551615'],
    ['a number', 1.5, '1.5'],
    ['NaN', Number.NaN, '"NaN"'],
    ['infinity', Number.NEGATIVE_INFINITY, '"-Inf"'],
    ['null', null, 'null'],
    ['undefined', undefined, 'null'],
    ['a list', ['a', 1, undefined, { y: 1, x: new Error('e') }], '["a",1,null,{"x":"e","y":1}]'],
    ['a secret', new Secret('hunter2'), '"\\u003credacted\\u003e"'],
    ['an empty secret', new Secret(''), '""'],
    ['a date', new Date(0), '"1970-01-01T00:00:00.000Z"'],
    [
      'a map',
      new Map([
        ['b', 1],
        ['a', 2],
      ]),
      '{"a":2,"b":1}',
    ],
    ['a set', new Set([1, 2]), '[1,2]'],
  ])('value: %s', (_title, value, expected) => {
    expect(rendered(value)).toBe(expected);
  });

  const circular: Record<string, unknown> = {};
  circular['self'] = circular;
  const failing = {
    toJSON(): never {
      throw new Error('no');
    },
  };

  test.each<[string, unknown, unknown]>([
    ['a function', () => 1, '[function]'],
    ['a symbol', Symbol('s'), '[symbol]'],
    ['a circular object', circular, { self: '[circular]' }],
    ['an object that throws', failing, '[unreadable]'],
    ['a hole', Object.assign([], { 1: 1 }), [null, 1]],
  ])('%s is replaced, and its neighbours stay', (_title, value, shown) => {
    expect(JSON.parse(format({ fields: { a: 1, k: { b: 2, value } } }))).toMatchObject({
      a: 1,
      k: { b: 2, value: shown },
    });
  });
});
