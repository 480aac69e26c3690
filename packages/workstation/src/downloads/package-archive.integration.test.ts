// The system test beside this file has the real npm.
import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readPackage } from '../manifest.js';
import { packageFetcher } from './package-archive.js';

const NPM = '#!/bin/sh\n{ pwd; echo "$@"; cat .npmrc; } > "$HOME/call"\ncp "$HOME/published" a.tgz\n';
const lockOf = (content: string) => {
  const integrity = `sha512-${createHash('sha512').update(content).digest('base64')}`;
  return { 'package-lock.json': JSON.stringify({ packages: { 'node_modules/a': { version: '1.2.0', integrity } } }) };
};

function createMachine() {
  const HOME = writeFiles(createTempDirectory(), { npm: NPM, published: 'first' });
  chmodSync(join(HOME, 'npm'), 0o755);
  const environment = { HOME, PATH: `${HOME}:${process.env['PATH']}` };
  const open = (files = {}) => {
    const project = readPackage(writeFiles(createTempDirectory(), { 'package.json': '{}', ...files }));
    const fetchPackage = packageFetcher(project, { environment, report: () => undefined });
    return async (name = 'a', range = '^1') => (await fetchPackage(name, range)).toString();
  };
  return { HOME, open, cache: join(HOME, '.cache/steppe/packages') };
}

test('npm gets the locked version, runs no script, and leaves neither a directory nor a token on the disk', async () => {
  const { HOME, open, cache } = createMachine();
  expect(await open({ ...lockOf('first'), '.npmrc': '//a.test/:_authToken=sesame' })()).toBe('first');
  const call = readFileSync(join(HOME, 'call'), 'utf8');
  expect(call).toMatch(/\npack a@1\.2\.0 .*--ignore-scripts[^]*_authToken=/);
  expect(call).not.toContain('sesame');
  expect(existsSync(call.split('\n')[0] ?? '')).toBe(false);
  expect(statSync(cache).mode & 0o777).toBe(0o700);
});

test('an archive with another checksum than that of the lockfile is refused, and not kept', async () => {
  const { open, cache } = createMachine();
  await expect(open(lockOf('other'))()).rejects.toMatchObject({
    code: 'APP_DOWNLOAD_FAILED',
    message: 'cannot get a@1.2.0: its checksum is not the one in the lockfile',
  });
  expect(existsSync(cache)).toBe(false);
});

test('without a checksum, the cache serves only the same project, and only while it is intact', async () => {
  const { HOME, open, cache } = createMachine();
  const fetchPackage = open();
  await fetchPackage();
  writeFiles(HOME, { published: 'second' });
  expect(await fetchPackage()).toBe('first');
  expect(await open()()).toBe('second');
  for (const name of readdirSync(cache).filter((each) => each.endsWith('.tgz'))) writeFiles(cache, { [name]: 'cut' });
  expect(await fetchPackage()).toBe('second');
});

test.each([
  ['a', 'file:../a'],
  ['a', 'github:acme/a'],
  ['--prefix', '1'],
  ['../a', 'npm:a@1'],
  ['a', 'npm:../a@1'],
])('%s at %s does not reach npm', async (name, range) => {
  const { HOME, open } = createMachine();
  await expect(open()(name, range)).rejects.toThrow('not a version in a registry');
  expect(existsSync(join(HOME, 'call'))).toBe(false);
});
