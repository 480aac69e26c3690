import { expect, jest, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Directory, using } from '../alloc-fs/directory.js';
import { findLogNumbers } from './log-numbers.js';

test('a crowded directory is listed once for all readers, and new logs are still found', () => {
  const path = createTempDirectory();
  const write = (name: string, text = '') => writeFileSync(join(path, name), text);
  for (let n = 0; n < 300; n += 1) write(`empty.stdout.${n}`);
  write('web.stdout.7', 'x');
  using(Directory.open(path), (logs) => {
    const listings = jest.spyOn(logs, 'names');
    const find = () =>
      ['web.stdout.', 'web.stderr.', 'empty.stdout.'].map((prefix) => [...findLogNumbers(logs, prefix)]);
    expect(find()).toEqual([[7], [], [299]]);
    for (const name of ['web.stdout.8', 'web.stdout.9', 'web.stderr.0']) write(name);
    expect(find()).toEqual([[7, 8, 9], [0], [299]]);
    expect(listings).toHaveBeenCalledTimes(1);
  });
});
