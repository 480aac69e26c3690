import { expect, test } from '@jest/globals';
import { LogPosition } from './log-position.js';

type Frame = readonly [file: number, offset: number, text: string, fileEvent?: string];

/** The new text of a response, with `?` for a gap. */
function read(position: LogPosition, frames: readonly Frame[]): string {
  position.resume();
  return frames
    .map(([file, offset, text, fileEvent = '']) =>
      position.advance({ file: `a.stdout.${file}`, offset, data: Buffer.from(text), fileEvent }),
    )
    .map(({ bytes, hasGap }) => `${hasGap ? '?' : ''}${Buffer.from(bytes).toString()}`)
    .join('');
}

test.each<[string, readonly Frame[], string]>([
  ['more of the file', [[3, 2, 'cde']], 'de'],
  [
    'a rotation',
    [
      [3, 2, 'c'],
      [4, 0, 'de'],
    ],
    'de',
  ],
  [
    'an older node that repeats',
    [
      [2, 2, 'xyz'],
      [3, 0, 'a'],
      [3, 1, 'bcd'],
    ],
    'd',
  ],
  ['a deleted file', [[4, 0, 'de']], '?de'],
  [
    'a skipped file',
    [
      [3, 2, 'c'],
      [5, 0, 'de'],
    ],
    '?de',
  ],
  [
    'a log that begins again',
    [
      [0, 0, '', 'file truncated'],
      [0, 0, 'de'],
    ],
    'de',
  ],
])('resumes with %s', (_, frames, expected) => {
  const position = new LogPosition();
  expect(read(position, [[3, 0, 'abc']])).toBe('abc');
  expect(position.resume()).toEqual({ file: 3, offset: 2 });
  expect(read(position, frames)).toBe(expected);
});

test('a new log that lacks its first file has a gap', () => {
  expect(read(new LogPosition({ isNew: true }), [[1, 0, 'a']])).toBe('?a');
});

test('refuses the offsets of Nomad', () => {
  expect(() => read(new LogPosition(), [[0, 3, 'abc']])).toThrow('not those of a Steppe agent');
});
