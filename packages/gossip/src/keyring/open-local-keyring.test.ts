import { beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KeyringFile, noKeyStorage } from './key-storage.js';
import { openLocalKeyring } from './open-local-keyring.js';

const key = (byte: number, size = 32): string => Buffer.alloc(size, byte).toString('base64');

let directory: string;
beforeAll(() => {
  directory = createTempDirectory();
});

describe('openLocalKeyring', () => {
  test('returns no keyring without a key and a file: encryption is off', () => {
    expect(openLocalKeyring(undefined, noKeyStorage)).toBeUndefined();
  });

  test('stores the given key in a new file, which then takes precedence and records every change', () => {
    const path = join(directory, 'serf', 'keyring');
    const ring = openLocalKeyring(new Secret(key(1)), new KeyringFile(path));
    expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual([key(1)]);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(ring?.install(Buffer.from(key(2), 'base64'))).toBe('done');
    expect(ring?.use(Buffer.from(key(2), 'base64'))).toBe('done');
    const again = openLocalKeyring(new Secret(key(9)), new KeyringFile(path));
    expect(again?.toBase64()).toEqual([key(2), key(1)]);
  });

  test.each(['', '{}', '[]', '[1]', '\0\0\0', '["c2hvcnQ="]', `["${key(1)}"`])(
    'rejects a file that contains %p without quoting it',
    (text) => {
      const path = join(directory, 'broken');
      writeFileSync(path, text);
      expect(() => openLocalKeyring(undefined, new KeyringFile(path))).toThrow(
        expect.objectContaining({
          code: 'KEYRING_FILE_INVALID',
          message: `keyring file ${path} does not hold a list of keys: copy the file from another server, or set server.encrypt to the pool's current key and delete the file`,
        }),
      );
    },
  );

  test('accepts a file saved by a Windows editor', () => {
    const path = join(directory, 'edited');
    writeFileSync(path, `\ufeff["${key(3)}"]\r\n`, 'utf16le');
    expect(openLocalKeyring(undefined, new KeyringFile(path))?.toBase64()).toEqual([key(3)]);
  });

  test('rejects a key of an invalid size', () => {
    expect(() => openLocalKeyring(new Secret(key(1, 15)), noKeyStorage)).toThrow('key size must be 16, 24 or 32 bytes');
  });
});
