import { expect, test } from '@jest/globals';
import { trimCharacters, trimSpace } from './trim.js';

test.each([
  ['\u0085 \ta b\u00a0\n', 'a b'],
  ['\u2003\u3000', ''],
  // JavaScript trims the byte order mark.
  ['\ufeffa', '\ufeffa'],
])('trimSpace(%j) is %j', (text, trimmed) => expect(trimSpace(text)).toBe(trimmed));

test.each([
  ['xyaxyx', 'yx', 'a'],
  ['💡é💡', '💡', 'é'],
  ['💡', '💡', ''],
  // Both have the same low surrogate.
  ['\u{1f4a1}a\u{1f4a1}', '\u{1f8a1}', '\u{1f4a1}a\u{1f4a1}'],
  ['aa', '', 'aa'],
])('trimCharacters(%j, %j) is %j', (text, characters, trimmed) => {
  expect(trimCharacters(text, characters)).toBe(trimmed);
});
