import { describe, expect, test } from '@jest/globals';
import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { textFiles } from '../testing/text-files.js';
import { StorageFingerprinter } from './storage-fingerprinter.js';

describe('storage', () => {
  const directory = tmpdir();
  const mebibyte = 1024 * 1024;

  test('measures this machine, even for a directory that does not exist yet', async () => {
    const { bsize, blocks } = await statfs(directory, { bigint: true });
    const fingerprinter = new StorageFingerprinter({ directory: join(directory, 'not', 'yet', 'there') });
    const { attributes, resources } = await fingerprinter.fingerprint();
    expect(attributes['unique.storage.bytestotal']).toBe(`${bsize * blocks}`);
    expect(attributes['unique.storage.volume']).not.toBe('');
    const free = Number(attributes['unique.storage.bytesfree']);
    expect(free).toBeGreaterThan(0);
    expect(resources).toEqual({ diskMb: Math.floor(free / mebibyte) });
  });

  test('uses the directory as volume name without a mount table', async () => {
    const { attributes } = await new StorageFingerprinter({ directory: '/' }, { read: textFiles({}) }).fingerprint();
    expect(attributes['unique.storage.volume']).toBe('/');
  });

  test.each([
    [{ diskTotalMb: 2_000, diskFreeMb: 500 }, 2_000, 500],
    [{ diskTotalMb: 100, diskFreeMb: 500 }, 100, 100],
  ])('uses the configured sizes %j', async (options, totalMb, freeMb) => {
    const { attributes, resources } = await new StorageFingerprinter({ directory, ...options }).fingerprint();
    expect(attributes).toMatchObject({
      'unique.storage.bytestotal': `${totalMb * mebibyte}`,
      'unique.storage.bytesfree': `${freeMb * mebibyte}`,
    });
    expect(resources).toEqual({ diskMb: freeMb });
  });

  test('fails if a parent of the directory is a file', async () => {
    await expect(new StorageFingerprinter({ directory: '/etc/passwd/x' }).fingerprint()).rejects.toThrow('ENOTDIR');
  });
});
