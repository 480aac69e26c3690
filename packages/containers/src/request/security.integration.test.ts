import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { securityOptions } from './security.js';

const directory = createTempDirectory();

test('sends the content of a seccomp profile', () => {
  writeFileSync(join(directory, 'profile.json'), '{ "defaultAction": "SCMP_ACT_ALLOW" }');
  expect(securityOptions(['seccomp=profile.json', 'seccomp=unconfined'], directory)).toEqual([
    'seccomp={"defaultAction":"SCMP_ACT_ALLOW"}',
    'seccomp=unconfined',
  ]);
});

test('does not quote a file that is no profile, because the author of the job may have no right to read it', () => {
  writeFileSync(join(directory, 'secret'), 'root:hash');
  expect(() => securityOptions(['seccomp=secret'], directory)).toThrow(
    /^opening seccomp profile \(secret\) failed: it is not valid JSON$/,
  );
});

test('reads no pipe, no huge file, and no file of another allocation', () => {
  const [own, other] = [join(directory, 'allocs/a/web'), join(directory, 'allocs/b/web')];
  for (const path of [own, other]) mkdirSync(path, { recursive: true });
  for (const path of [join(other, 'profile'), join(directory, 'of-node')]) writeFileSync(path, '{}');
  writeFileSync(join(own, 'huge'), ' '.repeat(2_000_000));
  spawnSync('mkfifo', [join(own, 'pipe')]);
  symlinkSync(join(directory, 'of-node'), join(own, 'link'));
  const read = (file: string) => () => securityOptions([`seccomp=${file}`], own);
  expect(read('pipe')).toThrow('is not a regular file');
  expect(read('/dev/zero')).toThrow('is not a regular file');
  expect(read('huge')).toThrow('is larger than');
  expect(read('link')).toThrow('leads out');
  expect(read('../../b/web/profile')).toThrow('outside of the allocation');
  expect(read(join(directory, 'of-node'))()).toEqual(['seccomp={}']);
});
