import { expect, test } from '@jest/globals';
import { inspect } from 'node:util';
import { redactValues } from './redact-values.js';

const ODD = 'p"a\'s`s\\w\0o r\nd/&\u00e9\u{1f511}\x1bZ';

test.each<[string, (value: string) => string, string]>([
  ['as it is', (value) => value, '[redacted]'],
  ['in JSON', (value) => JSON.stringify(value), '"[redacted]"'],
  ['in JSON twice', (value) => JSON.stringify(JSON.stringify(value)), '"\\"[redacted]\\""'],
  ['inspected', (value) => inspect(value), "'[redacted]'"],
  ['inspected, on several lines', (value) => inspect(value, { breakLength: 10 }), "'[redacted]'"],
  ['in a URL', (value) => encodeURIComponent(value), '[redacted]'],
  ['in a query', (value) => new URLSearchParams({ a: value }).toString(), 'a=[redacted]'],
  ['in lower case', (value) => value.toLowerCase(), '[redacted]'],
  ['on one line', (value) => value.replace(/\p{Cc}/gu, ' '), '[redacted]'],
  ['cut off', (value) => `${value.slice(0, 18)}...`, '[redacted]...'],
])('finds a value %s', (_, spell, shown) => {
  expect(redactValues(`100% \\ of ${spell(ODD)}: failed`, [ODD])).toBe(`100% \\ of ${shown}: failed`);
});

test.each<[string, string[], string]>([
  ['pin 1234 of 12345, x_1234', ['1234'], 'pin [redacted] of 12345, x_[redacted]'],
  ['/no/xpassword1y', ['password1\n'], '/no/x[redacted]y'],
  ['a first-second-third b', ['first-second', 'second-third'], 'a [redacted] b'],
  [`${'a'.repeat(20)}XYZ!`, [`${'a'.repeat(16)}XYZ`], '[redacted]!'],
  ['nothing\n here', ['', ' \n'], 'nothing\n here'],
])('%j with %j', (text, values, shown) => expect(redactValues(text, values)).toBe(shown));

test('shortens a long text without leaving the start of a value', () => {
  const huge = 'x'.repeat(4 * 2 ** 20);
  expect(redactValues(`failed: ${huge}`, [huge])).toBe('failed: [redacted]...');
  expect(redactValues(`${'-'.repeat(8_188)}password1`, ['password1'])).toMatch(/-\[redacted\]\.\.\.$/);
});

test('withholds a text that takes too long to search', () => {
  const values = Array.from({ length: 100 }, (_, n) => `${'a'.repeat(4_000)}${n}`);
  expect(redactValues(`failed: ${'a'.repeat(8_000)}`, values)).toBe('[redacted]');
});
