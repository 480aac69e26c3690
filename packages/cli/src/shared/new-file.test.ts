import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { requireNewFile } from './new-file.js';

const directory = createTempDirectory();

test('a new file needs a free name in a directory that exists', async () => {
  const there = join(directory, 'there');
  writeFileSync(there, '');
  await expect(requireNewFile(join(directory, 'new'))).resolves.toBeUndefined();
  await expect(requireNewFile(there)).rejects.toThrow(`Destination file already exists: "${there}"`);
  const lost = join(directory, 'nothing', 'new');
  await expect(requireNewFile(lost)).rejects.toThrow(`Error creating ${lost}: no such file or directory`);
});
