import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { encodeJson, JsonSnapshot } from './json.js';

describe('encodeJson', () => {
  test.each([
    ['sorts keys in byte order', { b: 1, a: 2, B: 3, _: 4 }, '{"B":3,"_":4,"a":2,"b":1}'],
    ['omits absent fields but not null', { a: undefined, b: null }, '{"b":null}'],
    ['preserves all digits of integers beyond 2^53', { n: 9223372036854775807n }, '{"n":9223372036854775807}'],
    ['encodes bytes as standard base64', { data: new Uint8Array([251, 255, 0]) }, '{"data":"+/8A"}'],
    ['does not escape markup', { s: '<a>&"' }, '{"s":"<a>&\\""}'],
    ['encodes empty lists and maps', { list: [], map: {} }, '{"list":[],"map":{}}'],
    ['encodes numbers that JSON does not support as null', [Number.NaN, Number.POSITIVE_INFINITY], '[null,null]'],
    ['nothing', undefined, 'null'],
  ])('%s', (_, value, text) => {
    expect(encodeJson(value)).toBe(text);
  });

  test.each([false, true])('refuses a cycle, but not a deep value that occurs twice (pretty: %p)', (pretty) => {
    const list: unknown[] = [];
    list.push({ list }, list);
    const wrapped = { toJSON: (): object => ({ wrapped }) };
    for (const value of [list, wrapped]) expect(() => encodeJson(value, { pretty })).toThrow('circular reference');
    const shared = { a: [1] };
    let deep: unknown = [shared, shared];
    for (let depth = 0; depth < 300; depth += 1) deep = [deep];
    expect(JSON.parse(encodeJson(deep, { pretty }))).toEqual(deep);
  });

  test('the pretty format has four spaces of indentation and a final newline, also with a snapshot', () => {
    const value = { list: [1, { a: 'x' }], empty: [], none: {}, snapshot: new JsonSnapshot({ z: 1 }) };
    expect(encodeJson(value, { pretty: true })).toBe(
      '{\n    "empty": [],\n    "list": [\n        1,\n        {\n            "a": "x"\n        }\n    ],\n    "none": {},\n    "snapshot": {\n        "z": 1\n    }\n}\n',
    );
  });

  test('preserves every JSON value, in compact and pretty format', () => {
    fc.assert(
      fc.property(fc.jsonValue(), fc.boolean(), (value, pretty) => {
        expect(JSON.parse(encodeJson(value, { pretty }))).toEqual(JSON.parse(JSON.stringify(value)));
      }),
    );
  });

  test.each([false, true])('supports any depth, with pretty = %p', (pretty) => {
    let value: unknown = { b: [1, 'x'], a: null, c: undefined, none: {}, empty: [] };
    for (let n = 0; n < 20_000; n += 1) value = n % 2 === 0 ? [value, new JsonSnapshot([n])] : { z: value, a: n };
    const text = encodeJson(value, { pretty });
    // The maximum depth of the built-in encoder.
    let inner = JSON.parse(text) as { z: unknown[] };
    for (let n = 0; n < 9_998; n += 1) inner = inner.z[0] as typeof inner;
    expect(JSON.stringify(inner)).toBe(
      '{"a":3,"z":[{"a":1,"z":[{"a":null,"b":[1,"x"],"empty":[],"none":{}},[0]]},[2]]}',
    );
  });

  test('tells objects apart whose keys begin alike, and leaves out undefined members', () => {
    const objects = [{ b: 1, a: '' }, { b: 1, c: 2 }, { b: 1, a: undefined }, { b: undefined }, { b: 1, a: 2, '"': 3 }];
    expect(encodeJson([...objects, ...objects])).toBe(
      `[${Array(2).fill('{"a":"","b":1},{"b":1,"c":2},{"b":1},{},{"\\"":3,"a":2,"b":1}').join()}]`,
    );
  });

  test('encodes a snapshot only once', () => {
    let reads = 0;
    const snapshot = new JsonSnapshot({
      get a() {
        reads += 1;
        return 1;
      },
    });
    const first = encodeJson({ snapshot });
    const afterFirst = reads;
    expect(encodeJson({ snapshot })).toBe(first);
    expect(reads).toBe(afterFirst);
  });
});
