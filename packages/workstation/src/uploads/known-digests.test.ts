import { expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless, writeFiles } from '@steppe/testing';
import { chownSync, readdirSync, readFileSync, renameSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listTree } from './file-tree.js';
import { forgetDigests, hashUnchangedTree } from './known-digests.js';
import { hashTree } from './upload.js';

const WRONG = `sha256:${'0'.repeat(64)}`;

test('a digest is reused until it is forgotten or a file changes, even to the same size and time', async () => {
  const environment = { XDG_CACHE_HOME: createTempDirectory() };
  const directory = createTempDirectory();
  const install = (text: string): void => {
    writeFiles(directory, { new: text });
    utimesSync(join(directory, 'new'), 1, 1);
    renameSync(join(directory, 'new'), join(directory, 'index.js'));
  };
  const digest = async () => (await hashUnchangedTree('a', listTree(directory), environment)).digest;
  install('one');
  const first = await digest();
  const file = join(environment.XDG_CACHE_HOME, 'steppe/digests.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace(first, WRONG));
  expect(await digest()).toBe(WRONG);
  await forgetDigests(environment);
  expect(await digest()).toBe(first);
  install('two');
  expect(await digest()).toBe((await hashTree('a', listTree(directory))).digest);
});

const testAsRoot = skipUnless(test, process.getuid?.() === 0, 'needs root');

testAsRoot("root leaves no cache in another user's home", async () => {
  const HOME = createTempDirectory();
  chownSync(HOME, 1234, 1234);
  const directory = createTempDirectory();
  writeFiles(directory, { 'index.js': '' });
  await hashUnchangedTree('a', listTree(directory), { HOME });
  expect(readdirSync(HOME)).toEqual([]);
});
