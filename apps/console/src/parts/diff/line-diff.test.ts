import { expect, test } from '@jest/globals';
import { lineDiff } from './line-diff.js';

const SIGNS = { kept: ' ', added: '+', deleted: '-' };
const shown = (before: string, after: string): readonly string[] =>
  lineDiff(before, after).flatMap(({ isFolded, lines }) =>
    isFolded ? `(${lines.length})` : lines.map(({ type, text }) => SIGNS[type] + text),
  );
const numbered = (count: number, prefix = ''): string =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}\n`).join('');

test('keeps three lines around a change, and folds the others', () => {
  const [before, after] = [numbered(20), numbered(20).replace('10\n', 'ten\n')];
  expect(shown(before, after)).toEqual(['(6)', ' 7', ' 8', ' 9', '-10', '+ten', ' 11', ' 12', ' 13', '(7)']);
});

test('numbers the lines of both sides, and finds the change within a line', () => {
  expect(lineDiff('a\nb\npool = 20;', 'b\npool = 5;').flatMap(({ lines }) => lines)).toEqual([
    { type: 'deleted', text: 'a', before: 1 },
    { type: 'kept', text: 'b', before: 2, after: 1 },
    { type: 'deleted', text: 'pool = 20;', before: 3, changed: [7, 9] },
    { type: 'added', text: 'pool = 5;', after: 2, changed: [7, 8] },
  ]);
});

test('shows new and deleted texts, and a changed final line break', () => {
  expect(shown('', 'a\nb\n')).toEqual(['+a', '+b']);
  expect(shown('a', '')).toEqual(['-a']);
  expect(shown('a', 'a\n')).toEqual([' a', '+']);
});

test('shows texts with too many edits as replaced', () => {
  const hunks = lineDiff(`${numbered(5_000, 'a')}same\nx`, `${numbered(5_000, 'b')}same\ny`);
  expect(hunks.map(({ lines }) => [lines[0]?.type, lines.length])).toEqual([
    ['deleted', 5_002],
    ['added', 5_002],
  ]);
});
