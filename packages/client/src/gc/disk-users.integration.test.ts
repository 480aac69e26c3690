import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { measureDiskUsers } from './disk-users.js';

test('measures the allocations, and the writable host volumes on their file system', async () => {
  const root = writeFiles(createTempDirectory(), { 'alloc/a/log': '', 'data/one': '', 'data/two': '' });
  symlinkSync('data', join(root, 'link'));
  const volumes = {
    uploads: { path: join(root, 'link'), readOnly: false },
    certificates: { path: join(root, 'data'), readOnly: true },
    gone: { path: join(root, 'gone'), readOnly: false },
    elsewhere: { path: '/dev', readOnly: false },
  };
  const allocRoot = join(root, 'alloc');
  const storage = { allocRoot, directories: { root: (id: string): string => join(allocRoot, id) } };
  expect(await measureDiskUsers(['a'], volumes, storage, new AbortController().signal)).toMatchObject([
    { kind: 'allocation', id: 'a', entries: 1 },
    { kind: 'host volume', id: 'uploads', entries: 2 },
  ]);
});
