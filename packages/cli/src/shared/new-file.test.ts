import { afterAll, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requireNewFile } from './new-file.js';

const folder = mkdtempSync(join(tmpdir(), 'new-file-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('a new file needs a free name in a folder that exists', async () => {
  const there = join(folder, 'there');
  writeFileSync(there, '');
  await expect(requireNewFile(join(folder, 'new'))).resolves.toBeUndefined();
  await expect(requireNewFile(there)).rejects.toThrow(`Destination file already exists: "${there}"`);
  const lost = join(folder, 'nothing', 'new');
  await expect(requireNewFile(lost)).rejects.toThrow(`Error creating ${lost}: no such file or directory`);
});
