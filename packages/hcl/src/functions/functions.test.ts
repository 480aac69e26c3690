import { describe, expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { evaluateText } from '../testing/evaluate-text.js';

const table = (title: string, rows: readonly (readonly [string, unknown])[]): void =>
  describe(title, () => {
    test.each(rows)('%s', (expression, value) => expect(evaluateText(expression)).toEqual(value));
  });

table('numbers', [
  ['abs(-1e30) == 1e30', true],
  ['[ceil(1.2), ceil(-1.2), floor(-1.2), floor(3)]', [2, -1, -2, 3]],
  ['[parseint("-ff", 16), parseint("Zz", 62), parseint("zZ", 36)]', [-255, 61 * 62 + 35, 35 * 36 + 35]],
  ['parseint("123456789012345678901234567890", 10) == 123456789012345678901234567890', true],
  ['[range(5, 1, 2), range(5, 1, -2), range(1, 1)]', [[], [5, 3], []]],
  ['[log(8, 2), pow(2, 0.5)]', [3, Math.SQRT2]],
]);

table('texts', [
  ['[upper("ǆ ß é"), lower("ÉİΣ"), title("über_uns 3d x-y")]', ['Ǆ ß É', 'éiσ', 'Über_uns 3d X-Y']],
  ['[strlen("👨‍👩‍👧e\\u0301"), substr("👨‍👩‍👧ab", 1, 1), strrev("a👨‍👩‍👧")]', [2, 'a', '👨‍👩‍👧a']],
  ['[substr("hello", -9, 2), substr("hello", 1, 0), substr("", 0, -1)]', ['he', '', '']],
  [
    '[trim("éaé", "é"), trimspace("\\u0085 a\\u00a0"), chomp("a\\r\\n\\n"), trimprefix("aab", "a")]',
    ['a', 'a', 'a', 'ab'],
  ],
  ['[replace("👍a", "", "-"), replace("a$b", "$", "$&")]', ['-👍-a-', 'a$&b']],
  ['[indent(2, "a\\n\\nb"), indent(5, "a")]', ['a\n  \n  b', 'a']],
  [
    '[split("", "👍a"), split(", ", "a, b")]',
    [
      ['👍', 'a'],
      ['a', 'b'],
    ],
  ],
]);

table('format', [
  ['format("%[2]s %s %[1]s", "a", "b", "c")', 'b c a'],
  ['format("%05d|%-5d|%+.1f|%x|%X", -42, 7, 2.25, -255, 255)', '-0042|7    |+2.2|-ff|FF'],
  [
    'format("%e %.0e %g %g %.3g %G", 123456.789, 15, 1e21, 0.00001, 1234.5, 1e-7)',
    '1.234568e+05 2e+01 1e+21 1e-05 1.23e+03 1E-07',
  ],
  ['format("%f %d %.2f", 0, -0.5, 999.999)', '0.000000 0 1000.00'],
  ['format("%5s|%.1s|%q", "👍", "👍👍", "<\\"")', '    👍|👍|"\\u003c\\""'],
  ['format("%v %v %#v", null, { b = 1, a = [] }, "x")', 'null {"a":[],"b":1} "x"'],
  ['formatlist("%s=%v", ["a", "b"], 1)', ['a=1', 'b=1']],
  ['formatlist("x")', ['x']],
  ['formatlist("%s", [])', []],
]);

table('lists', [
  ['[element(["a", "b"], -3), element(["a", "b"], 5)]', ['b', 'b']],
  ['distinct([1, "1", true, "true"])', ['1', 'true']],
  ['distinct([["b"], ["a"], ["b"]])', [['b'], ['a']]],
  ['flatten([[1, [[2]]], convert(["b", "a"], set(string)), { a = [] }])', [1, 2, 'a', 'b', { a: [] }]],
  ['chunklist([1, 2, 3], 2)', [[1, 2], [3]]],
  ['[contains([1], "1"), contains([null], null), contains([[1]], [1])]', [false, true, true]],
  ['sort(["b", "👍", "\\uffee", "a"])', ['a', 'b', '\uffee', '👍']],
  ['slice(convert(["a", "b"], list(string)), 1, 2)', ['b']],
  ['length(convert(["a", "a"], set(string)))', 1],
]);

table('maps and sets', [
  ['merge(convert({ a = 1 }, map(string)), { b = 2 })', { a: '1', b: 2 }],
  ['lookup(convert({ a = 1 }, map(string)), "b", 5)', '5'],
  ['zipmap(["b", "a"], convert([1, 2], list(number)))', { a: 2, b: 1 }],
  ['[setunion(["b"], ["a", "b"]), setintersection([3, 1, 2], [2, 3], [3, 4])]', [['a', 'b'], [3]]],
  [
    'setproduct(["a", "b"], [1, 2], [true])',
    [
      ['a', 1, true],
      ['a', 2, true],
      ['b', 1, true],
      ['b', 2, true],
    ],
  ],
  ['[coalesce(null, "", "x"), coalesce(null, 1, "x"), coalescelist([], null, [1])]', ['', '1', [1]]],
]);

table('JSON, CSV and others', [
  [
    'jsondecode("[123456789012345678901234567890, 1e2, \\"a\\\\\\\\\\", {}]") == [123456789012345678901234567890, 100, "a\\\\", {}]',
    true,
  ],
  ['jsonencode({ "é<" = ["\\u2028", 0.1, null] })', '{"é\\u003c":["\\u2028",0.1,null]}'],
  [
    'csvdecode("a,b\\r\\n\\"x,\\"\\"y\\"\\"\\",\\n\\n\\"1\\n2\\",3")',
    [
      { a: 'x,"y"', b: '' },
      { a: '1\n2', b: '3' },
    ],
  ],
  ['urlencode("a b&\\u00e9!*\'()-_.~")', 'a+b%26%C3%A9%21%2A%27%28%29-_.~'],
  ['[base64decode("w6k="), base64encode("é")]', ['é', 'w6k=']],
]);

table('dates', [
  [
    'formatdate("EEE, DD MMM YYYY hh:mm:ss ZZZ | EEEE D MMMM YY | h HH H AA aa m s | Z ZZZZ ZZZZZ", "2024-03-05T00:08:09+02:00")',
    'Tue, 05 Mar 2024 00:08:09 +0200 | Tuesday 5 March 24 | 0 12 12 AM am 8 9 | +02:00 +0200 +02:00',
  ],
  [
    "formatdate(\"'at' h 'o''clock' '' Z ZZZ ZZZZ ZZZZZ\", \"2024-03-05T13:00:00Z\")",
    "at 13 o'clock ' Z UTC +0000 +00:00",
  ],
  ['timeadd("2024-02-28T23:30:00.9-03:30", "24h")', '2024-02-29T23:30:00-03:30'],
]);

table('networks', [
  ['cidrhost("fd00:fd12:3456:7890:00a2::/72", 34)', 'fd00:fd12:3456:7890::22'],
  ['cidrhost("::1.2.3.4/128", 0)', '::102:304'],
  ['cidrhost("::ffff:1.2.3.4/128", 0)', '::ffff:102:304'],
  ['cidrhost("10.12.112.0/20", 268)', '10.12.113.12'],
  ['cidrsubnet("fd00:fd12:3456:7890::/56", 16, 162)', 'fd00:fd12:3456:7800:a200::/72'],
  ['cidrsubnet("172.16.5.4/12", 4, 2)', '172.18.0.0/16'],
  ['cidrsubnets("::ffff:0:0/96")', []],
  ['cidrnetmask("0.0.0.0/0")', '0.0.0.0'],
]);

describe('functions reject invalid arguments', () => {
  test.each([
    ['signum(0.5)', 'value must be a whole number, between -9223372036854775808 and 9223372036854775807'],
    ['max()', 'must pass at least one number'],
    ['pow(10, 400)', 'the result is not a finite number'],
    ['log(0, 10)', 'the result is not a finite number'],
    ['parseint("9", 1)', 'base must be a whole number between 2 and 62 inclusive'],
    ['parseint("", 10)', 'cannot parse "" as a base 10 integer'],
    ['indent(-1, "a")', 'the number of spaces must not be negative'],
    [
      'join(",", ["a", null])',
      'Invalid value for "lists" parameter: element 1 is null; cannot concatenate null values.',
    ],
    ['format("%s", null)', 'unsupported value for "%s" at 0: null cannot be formatted'],
    ['format("é %")', 'format verb is missing in "%" at offset 3'],
    ['format("%[0]s", 1)', 'arguments are counted from 1'],
    ['format("", 1)', 'too many arguments; no verbs in format string'],
    [
      'formatlist("%s%s", ["a"], ["b", "c"])',
      'Invalid value for "args" parameter: list has 2 elements, but others before it have 1.',
    ],
    ['element({}, 1)', 'must be a list or a tuple'],
    ['element([1], 0.5)', 'value must be a whole number'],
    ['index(convert({}, map(string)), "a")', 'the map does not have this key'],
    ['index(["a"], "x")', 'a number is required'],
    ['contains("a", "a")', 'must be a list, a set or a tuple'],
    ['concat(["a"], "b")', 'Invalid value for "seqs" parameter: must be a list or a tuple.'],
    ['flatten("a")', 'can only flatten lists, sets and tuples'],
    ['distinct([1, true])', 'all elements must have the same type'],
    ['slice([1], 2, 1)', 'start index must not be greater than the length of the list'],
    ['slice([1, 2], 2, 1)', 'start index must not be greater than end index'],
    ['slice([1], -1, 1)', 'start index must not be less than zero'],
    ['sort([null])', 'element 0 is null; a null string cannot be sorted'],
    ['merge({}, [1])', 'Invalid value for "maps" parameter: must be a map or an object.'],
    ['zipmap([null], [1])', 'element 0 is null, but keys must have a name'],
    ['setunion(["a"], [["a"]])', 'all sets must have elements of the same type'],
    ['setproduct(["a"])', 'at least two arguments are required'],
    ['coalesce(1, true)', 'all arguments must have the same type'],
    ['coalescelist([], null)', 'no non-null arguments'],
    ['jsondecode("[1, 2")', 'unexpected end of JSON input'],
    ['jsondecode("[1] 2")', "invalid character '2'"],
    ['jsondecode("[01]")', "invalid character '1'"],
    ['jsondecode("\\"\\\\x\\"")', 'a string has an invalid character or escape sequence'],
    ['csvdecode("")', 'missing header line'],
    ['csvdecode("a,a\\n1,2")', 'two columns have the same name'],
    ['csvdecode("a\\n\\"x\\ny\\"z")', 'CSV parse error on line 3: text after the closing " of a field'],
    ['csvdecode("a\\nx\\"y")', 'CSV parse error on line 2: bare " in a field without quotes'],
    ['csvdecode("\\"a")', 'CSV parse error on line 1: missing closing "'],
    ['base64decode("/w==")', 'the result of decoding the provided string is not valid UTF-8'],
    ['formatdate("x", "2024-01-02T03:04:05Z")', 'invalid date format verb "x": there is no such verb'],
    ['formatdate("MMMMM", "2024-01-02T03:04:05Z")', 'month must be one of "M", "MM", "MMM", "MMMM"'],
    ['formatdate("\'a", "2024-01-02T03:04:05Z")', 'unterminated quoted literal'],
    ['formatdate("", "2024-13-02T03:04:05Z")', 'not a valid RFC3339 timestamp'],
    ['timeadd("2024-01-02T03:04:05Z", "1d")', 'time: unknown unit "d" in duration "1d"'],
    ['timeadd("9999-12-31T23:59:59Z", "1s")', 'the result is after the year 9999'],
    ['cidrhost("10.0.0.0/24", 256)', 'prefix of 24 does not accommodate a host numbered 256'],
    ['cidrhost("10.0.0.0/33", 1)', 'invalid CIDR address: 10.0.0.0/33'],
    ['cidrhost("010.0.0.0/8", 1)', 'invalid CIDR address: 010.0.0.0/8'],
    ['cidrhost("10.1/16", 1)', 'invalid CIDR address: 10.1/16'],
    ['cidrhost("10.0.0.0/8", 0.5)', 'a whole number is required'],
    ['cidrsubnet("10.0.0.0/8", 1, 2)', 'prefix extension of 1 does not accommodate a subnet numbered 2'],
    ['cidrsubnet("10.0.0.0/8", -1, 0)', 'a prefix can only be extended'],
    ['cidrsubnets("10.0.0.0/8", 1, 1, 1)', 'no space is left for a subnet with a prefix of 9'],
  ])('%s', (expression, message) => expect(() => evaluateText(expression)).toThrow(message));
});

test('checks the length of a pattern replacement in advance', () => {
  const replace = (size: number) =>
    evaluateText('regex_replace(long, "(a)b", "[$1]")', { names: { long: 'ab'.repeat(size) } });
  expect(inLinearTime(50_000, replace)).toBe('[a]'.repeat(50_000));
});

describe('limits the memory that a short call can use', () => {
  const long = 'x'.repeat(4_000);
  const deep = '['.repeat(2_000) + ']'.repeat(2_000);
  test.each([
    'format("%10001d", 1)',
    'format("%.10001f", 1)',
    'indent(1e12, "\\n")',
    'replace(long, "x", long)',
    'replace(long, "", long)',
    'join(long, split("", long))',
    'setproduct(split("", long), split("", long), split("", long))',
    'formatlist("%9999d", split("", replace(long, "x", "1")))',
    'jsondecode(deep)',
    'yamldecode(deep)',
    'regex_replace(long, "x", long)',
    'regex_replace(long, ".*", replace(long, "x", "$0"))',
    'parseint(replace(long, "x", "99"), 10)',
  ])('%s', (expression) => expect(() => evaluateText(expression, { names: { long, deep } })).toThrow('Too complex'));
});
