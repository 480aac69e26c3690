import { expect, jest, test } from '@jest/globals';
import { createTempDirectory, importWithMocks } from '@steppe/testing';
import { hash } from 'node:crypto';
import * as fs from 'node:fs/promises';
import { Readable } from 'node:stream';
import type * as original from './upload-files.js';

const MIB = 2 ** 20;
const disk = { bavail: 0, bsize: 1 };
const { UploadFiles } = await importWithMocks<typeof original>(jest, new URL('upload-files.ts', import.meta.url), {
  'node:fs/promises': { ...fs, statfs: async () => disk },
});

/** Returns a function that writes an upload while the disk has the given free space. */
function createWriter(): (size: number, freeMb: number) => Promise<void> {
  const files = new UploadFiles(createTempDirectory());
  return (size, freeMb) => {
    const content = Buffer.alloc(size);
    disk.bavail = freeMb * MIB;
    return files.write({ digest: `sha256:${hash('sha256', content)}`, size }, Readable.from(content));
  };
}

test.each([
  [MIB, 256],
  [1, 4],
])('an upload of %i bytes is refused with %i MiB free', async (size, freeMb) => {
  await expect(createWriter()(size, freeMb)).rejects.toMatchObject({ code: 'UPLOAD_NO_SPACE' });
});

test('a nearly full disk takes 32 small uploads, and more only after it has had room again', async () => {
  const write = createWriter();
  await Promise.all(Array.from({ length: 32 }, () => write(1, 12)));
  await expect(write(1, 12)).rejects.toMatchObject({ code: 'UPLOAD_NO_SPACE' });
  await write(1, 300);
  await expect(write(1, 12)).resolves.toBeUndefined();
});
