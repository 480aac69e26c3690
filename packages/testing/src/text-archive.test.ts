import { expect, test } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTempDirectory } from './temp-directory.js';
import { readTextArchives } from './text-archive.js';

function unpack(...archives: readonly string[]): ReadonlyMap<string, Buffer> {
  const directory = createTempDirectory();
  for (const [index, text] of archives.entries()) writeFileSync(join(directory, `${index}.txtar`), text);
  return readTextArchives(directory);
}

test('reads plain, empty and quoted files, sorted by name', () => {
  expect([...unpack('A comment.\n-- c --\n-- b --\né\n\n', '-- a (quoted) --\n"\\u00e9\\r"\n')]).toEqual([
    ['a', Buffer.of(0xe9, 0x0d)],
    ['b', Buffer.from('é\n\n')],
    ['c', Buffer.of()],
  ]);
});

test('refuses a repeated name, which would hide a test', () => {
  expect(() => unpack('-- a --\n', '-- a --\n')).toThrow('1.txtar repeats the file a');
});
