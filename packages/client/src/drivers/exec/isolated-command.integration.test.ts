import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { REQUIRE_TOOLS } from './isolated-command.js';

test('a missing program is named with its package', () => {
  const PATH = createTempDirectory();
  const check = (): unknown => spawnSync('/bin/sh', ['-c', REQUIRE_TOOLS], { env: { PATH }, encoding: 'utf8' });
  for (const name of ['unshare', 'setpriv', 'nsenter', 'mount', 'umount']) symlinkSync('/bin/sh', join(PATH, name));
  expect(check()).toMatchObject({ status: 1, stderr: expect.stringMatching(/pivot_root.*util-linux-extra/) });
  symlinkSync('/bin/sh', join(PATH, 'pivot_root'));
  expect(check()).toMatchObject({ status: 0 });
});
