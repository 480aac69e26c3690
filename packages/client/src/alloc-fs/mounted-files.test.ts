import { expect, test } from '@jest/globals';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isMountedFile, recordMountedFile } from './mounted-files.js';

test('all tasks of an allocation learn which of its regular files are mounted, by their real path', () => {
  const root = mkdtempSync(join(tmpdir(), 'steppe-mounted-'));
  const [writer, reader] = [join(root, 'a', 'writer'), join(root, 'a', 'reader')];
  const paths = [join(writer, 'conf'), join(writer, 'other'), join(root, 'outside')] as const;
  for (const directory of [writer, reader]) mkdirSync(directory, { recursive: true });
  for (const path of paths) writeFileSync(path, '');
  symlinkSync('../writer/conf', join(reader, 'link'));
  for (const path of [join(reader, 'link'), writer, join(reader, 'missing'), paths[2]]) recordMountedFile(reader, path);
  expect([...paths, writer].map((path) => isMountedFile(writer, path))).toEqual([true, false, false, false]);
  rmSync(root, { recursive: true });
});
