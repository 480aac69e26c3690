import { describe, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { chownSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { importConnection, saveLogin } from './replace-connection.js';

const CONNECTION = { address: 'https://127.0.0.1:4646', token: 'token', tlsServerName: '' };

skipUnless(
  describe,
  process.getuid?.() === 0,
  'needs root',
)("root with another user's HOME", () => {
  test.each([
    ['a login', (HOME: string) => saveLogin({ ...CONNECTION, caCert: '', authMethod: 'sso' }, { HOME })],
    ['an imported connection', (HOME: string) => importConnection({ ...CONNECTION, ca: 'pem' }, { HOME })],
  ])('leaves the files and directories of %s to that user', (_, save) => {
    const home = createTempDirectory();
    chownSync(home, 1234, 1234);
    save(home);
    const owners = readdirSync(home, { recursive: true }).map((name) => statSync(join(home, String(name))).uid);
    expect([new Set(owners), process.geteuid?.()]).toEqual([new Set([1234]), 0]);
  });
});
