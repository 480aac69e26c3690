import { expect, test } from '@jest/globals';
import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { textFiles } from '../testing/text-files.js';
import { findFileSystem, mountedFileSystems } from './file-systems.js';

const MOUNTS = ['proc /proc proc rw 0 0', 'disk / ext4 rw 0 0', 'gone /not/there ext4 rw 0 0', ''].join('\n');
const read = textFiles({ '/proc/self/mounts': MOUNTS });

test('lists each file system with storage once and skips unreadable ones', async () => {
  const [root, ...others] = await mountedFileSystems({ read });
  expect(others).toEqual([]);
  expect(root).toMatchObject({ device: 'disk', mountpoint: '/' });
});

test('lists only the root without a mount table', async () => {
  expect(await mountedFileSystems({ read: textFiles({}) })).toMatchObject([{ device: '', mountpoint: '/' }]);
});

test('finds the file system of a directory that need not exist yet, with used and available space', async () => {
  const { bsize, blocks } = await statfs('/');
  const usage = await findFileSystem('/not/yet', { read });
  expect(usage).toMatchObject({ device: 'disk', mountpoint: '/', sizeBytes: blocks * bsize });
  expect(usage.usedBytes + usage.availableBytes).toBeLessThanOrEqual(usage.sizeBytes);
  expect(usage.usedPercent).toBeCloseTo((100 * usage.usedBytes) / (usage.usedBytes + usage.availableBytes));
  expect(usage.inodesUsedPercent).toBeGreaterThanOrEqual(0);
  expect(usage.inodesUsedPercent).toBeLessThanOrEqual(100);
});

test('reads the file systems of this machine', async () => {
  expect((await findFileSystem(join(tmpdir(), 'not', 'yet', 'there'))).sizeBytes).toBeGreaterThan(0);
});
