import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findExposure } from './ownership.js';

const directory = createTempDirectory();

test('the innermost entry that others can change exposes a program, also behind a link', () => {
  const [bin, program, link] = [join(directory, 'bin'), join(directory, 'bin', 'node'), join(directory, 'link')];
  mkdirSync(bin);
  writeFileSync(program, '');
  symlinkSync(program, link);
  chmodSync(bin, 0o775);
  chmodSync(program, 0o757);
  expect(findExposure(link)?.path).toBe(program);
  chmodSync(program, 0o755);
  const uid = process.getuid?.();
  expect(findExposure(link)).toEqual(uid === 0 ? { path: bin } : { path: program, owner: uid });
});
