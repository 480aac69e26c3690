import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMountedFile, recordMountedFile } from './mounted-files.js';

test('all tasks of an allocation learn which of its regular files are mounted, by their real path', () => {
  const root = createTempDirectory();
  const [writer, reader] = [join(root, 'a', 'writer'), join(root, 'a', 'reader')];
  const paths = [join(writer, 'conf'), join(writer, 'other'), join(root, 'outside')] as const;
  for (const directory of [writer, reader]) mkdirSync(directory, { recursive: true });
  for (const path of paths) writeFileSync(path, '');
  symlinkSync('../writer/conf', join(reader, 'link'));
  for (const path of [join(reader, 'link'), writer, join(reader, 'missing'), paths[2]]) recordMountedFile(reader, path);
  expect([...paths, writer].map((path) => isMountedFile(writer, path))).toEqual([true, false, false, false]);
});
