import { describe, expect, test } from '@jest/globals';
import { evaluateText } from '../testing/evaluate-text.js';

const decode = (source: string): unknown => evaluateText('yamldecode(source)', { names: { source } });
const encode = (value: unknown): unknown => evaluateText('yamlencode(value)', { names: { value } });

describe('yamldecode', () => {
  test.each<[string, unknown]>([
    ['', null],
    ['# nothing\n', null],
    ['[y, Yes, on, n, off, False, ~, null, ""]', [true, true, true, false, false, false, null, null, '']],
    ['[0o14, 014, 0x1F, 0b101, -1_000, 1., .5, 1e3, 09]', [12, 12, 31, 5, -1000, 1, 0.5, 1000, 9]],
    ['[0x, 1.2.3, 1:30, "5", !!str 5, !!int "5", !!bool on]', ['0x', '1.2.3', '1:30', '5', '5', 5, true]],
    [
      '[2024-1-2, 2001-12-14t21:59:43.10-05:00, 2001-12-14 21:59:43, 2024-13-01]',
      ['2024-01-02T00:00:00Z', '2001-12-14T21:59:43-05:00', '2001-12-14T21:59:43Z', '2024-13-01'],
    ],
    ['on: 1\n5: x\n"no": 2', { true: 1, 5: 'x', no: 2 }],
    [
      'a: &a {x: 1, z: 1}\nb: &b {w: 2, z: 2}\nc:\n  v: 3\n  <<: [*a, *b]',
      {
        a: { x: 1, z: 1 },
        b: { w: 2, z: 2 },
        c: { v: 3, w: 2, x: 1, z: 1 },
      },
    ],
    ['a: |\n  x\n  y\nb: >-\n  x\n  y\n', { a: 'x\ny\n', b: 'x y' }],
  ])('%j', (source, value) => expect(decode(source)).toEqual(value));

  test.each([
    ['a: {b: 1', "on line 1, column 1: did not find expected ',' or '}'"],
    ['a: b: c', 'on line 1, column 4: nested mappings are not allowed in compact mappings'],
    ['a: *b', 'unknown anchor "b"'],
    ['a: &a [*a]', 'unknown anchor "a"'],
    ['--- 1\n--- 2', 'only one document is allowed'],
    ['a: .inf', '.inf is not a valid number'],
    ['a: !!int x', 'a number is required'],
    ['a: !mine x', 'unsupported tag "!mine"'],
    ['~: 1', 'a key of a map must not be null'],
    ['<<: 1', '"<<" needs a map or a list of maps'],
    [`a: &a x\nb: [${'*a,'.repeat(1001)}]`, 'YAML may refer to anchors 1000 times'],
    [
      `a0: &a0 [x]\n${Array.from({ length: 90 }, (_, n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]`).join('\n')}`,
      'Too complex',
    ],
  ])('rejects %.30j', (source, message) => expect(() => decode(source)).toThrow(message));
});

test.each([
  [' \n', '" \\n"'],
  ['a \nb', '"a \\nb"'],
  ['a\nb ', '"a\\nb "'],
  ['a\tb\nc', '"a\\tb\\nc"'],
  ['a\n\u{1f600}', '"a\\n\\U0001F600"'],
  [' a\nb', '|2-\n   a\n  b'],
  ['\x01\x07\x1b\x7f\x85\u2028\ufeff\xa0é', '"\\x01\\a\\e\\x7F\\N\\L\\uFEFF\xa0é"'],
])('quotes texts in yamlencode that a block cannot keep: %j', (text, encoded) => {
  expect(encode(text)).toBe(`${encoded}\n`);
  expect(decode(`${encoded}\n`)).toBe(text);
});

test('reads back every short text of letters and white space', () => {
  const signs = ['', 'a', ' ', '\n', '\t', '#'];
  for (const first of signs)
    for (const second of signs)
      for (const third of signs) {
        const values = signs.map((fourth) => first + second + third + fourth);
        expect(decode(String(encode({ values })))).toEqual({ values });
      }
});

test('nests lists and maps in yamlencode', () => {
  const value = { a: [[1, [2]], { b: [{}], c: 'x\ny\n' }, []], 'k"': { d: { e: null } } };
  expect(encode(value)).toBe(`"a":
- - 1
  - - 2
- "b":
  - {}
  "c": |
    x
    y
- []
"k\\"":
  "d":
    "e": null
`);
});

test.each<[unknown]>([
  ['a\n\n'],
  [' a\nb'],
  ['a\n b'],
  ['a\r\nb'],
  ['a\u0085\nb'],
  ['\n'],
  ['a\n\nb\n'],
  [[['a\nb']]],
  ['\ufeff\t"'],
])('reads back %j', (value) => expect(decode(encode(value) as string)).toEqual(value));
