import { expect, test } from '@jest/globals';
import { spansOf } from './ansi.js';
import { fold } from './fold.js';
import { LineBuffer, MAX_LENGTH, MAX_LINES, searchLines } from './line-buffer.js';

function textsAfter(...writes: readonly (readonly [origin: string, text: string, rank?: number])[]): string[] {
  const buffer = new LineBuffer<string>();
  for (const write of writes) buffer.write(...write);
  return buffer.lines.map(({ text }) => text);
}

test('completes a line in place, although others have written since', () => {
  expect(textsAfter(['a', 'one\ntw'], ['b', 'other\n'], ['a', 'o\n\nthree'])).toEqual([
    'one',
    'two',
    'other',
    '',
    'three',
  ]);
});

test('a search finds a text across the break of a long line, but not across two lines', () => {
  const buffer = new LineBuffer<string>();
  buffer.write('a', `${'x'.repeat(MAX_LENGTH - 3)}Needle\nnee\ndle\n`);
  expect(searchLines(buffer.lines, 'needle')).toEqual(buffer.lines.slice(0, 2));
});

test('puts earlier output before new output, by rank', () => {
  expect(textsAfter(['b', 'b\n', 1], ['b', 'new\n'], ['a', 'a\n', 0])).toEqual(['a', 'b', 'new']);
});

test('folds long earlier output, but never new output', () => {
  const buffer = new LineBuffer<string>();
  buffer.write('a', '1\n2\n3\n4\n5\n6\n7\n', 0);
  buffer.write('b', 'b\n', 1);
  buffer.write('a', 'n\n'.repeat(7));
  const { lines, hidden } = fold(buffer.lines, () => true);
  expect(lines.map(({ text }) => text).join('')).toBe('34567bnnnnnnn');
  expect([...hidden].map(([{ text }, count]) => [text, count])).toEqual([['3', 2]]);
});

test('shows the last version of a line with carriage returns', () => {
  expect(textsAfter(['a', '10 %\r'], ['a', '20 %\r30 %\r'], ['a', '\nend\r\n'])).toEqual(['30 %', 'end']);
});

test('bounds the number of lines, their length and their sum', () => {
  expect(textsAfter(['a', 'x\n'.repeat(2 * MAX_LINES)])).toHaveLength(MAX_LINES);
  const endless = textsAfter(['a', 'x'.repeat(3_000_000)], ['a', 'y']);
  expect(Math.max(...endless.map(({ length }) => length))).toBe(MAX_LENGTH);
  expect(endless.join('').length).toBeLessThanOrEqual(1_000_000);
  expect(endless.at(-1)).toBe('y');
});

test('removes an escape sequence that is split between writes', () => {
  expect(textsAfter(['a', 'a\u001B[3'])).toEqual(['a']);
  expect(textsAfter(['a', 'a\u001B[3'], ['a', '1mb\n'])).toEqual(['ab']);
});

test('keeps basic colours, and drops other sequences and control characters', () => {
  expect(spansOf('\u001B[1;31mred\u001B[m \u001B[38;5;31m\u001B[2K\u001B]0;title\u0007\u001B(Bplain\u0000\t')).toEqual([
    { text: 'red', style: 'ansi-red ansi-bold' },
    { text: ' plain\t', style: '' },
  ]);
  expect(spansOf('\u001B[31ma\u001B[32mb'.repeat(500)).length).toBeLessThan(30);
});
