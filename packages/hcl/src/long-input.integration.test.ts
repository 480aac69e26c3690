import { expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import fc from 'fast-check';
import { characters, countCharacters, SourceText } from './source/source-text.js';
import { parseBody } from './syntax/body-parser.js';

test.each([
  ['strings', '""', 'Missing newline after argument'],
  ['unclosed comments', '/* ', 'Invalid expression'],
])('skips a line of many %s in linear time', (_, unit, summary) => {
  const { diagnostics } = inLinearTime(500_000, (size) => parseBody(new SourceText('', `x = ${unit.repeat(size)}\n`)));
  expect(diagnostics.map((each) => each.summary)).toEqual([summary]);
});

test('counts many characters after a very long one in linear time', () => {
  const count = (size: number): number => countCharacters(`e${'\u0301'.repeat(2 * size)}${'é'.repeat(size)}`);
  expect(inLinearTime(100_000, count)).toBe(100_001);
});

test('finds the same characters in pieces as in the whole text', () => {
  const point = fc.constantFrom('a', '\r', '\n', '\u0301', '\u200d', '\u{1f469}', '\u{1f3fd}', '\u{1f1e9}', '\u1100');
  const segmenter = new Intl.Segmenter('en', { granularity: 'grapheme' });
  fc.assert(
    fc.property(fc.string({ unit: point, minLength: 400 }), (text) => {
      expect(characters(text)).toEqual(Array.from(segmenter.segment(text), ({ segment }) => segment));
    }),
  );
});
