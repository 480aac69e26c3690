import { expect, test } from '@jest/globals';
import { EscapeFilter } from './escape-filter.js';

/** Returns the text that passes, with `<left>` where the user leaves. */
function typed(escape: string, ...texts: readonly string[]): string {
  const filter = new EscapeFilter(escape);
  return texts
    .map((text) => filter.push(Buffer.from(text)))
    .map(({ data, isDisconnecting }) => `${data.toString('utf8')}${isDisconnecting ? '<left>' : ''}`)
    .join('');
}

test('the escape character and a dot at the beginning of a line lead out', () => {
  expect(typed('~', 'ls\r', '~', '.', '')).toBe('ls\r<left>');
  expect(typed('~', '~.')).toBe('<left>');
  expect(typed('#', 'ä\n#.rest')).toBe('ä\n<left>');
});

test('everything else passes unchanged', () => {
  expect(typed('~', 'cd ~.\r~/x\r', '~~ü')).toBe('cd ~.\r~/x\r~ü');
  expect(typed('', '~.')).toBe('~.');
});
