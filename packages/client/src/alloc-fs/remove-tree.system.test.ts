import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Directory, using } from './directory.js';
import { mountProblem } from './mount-programs.js';
import { removeTree } from './remove-tree.js';

let root = '';
let tree = '';
beforeEach(() => {
  root = createTempDirectory();
  tree = join(root, 'tree');
  mkdirSync(join(tree, 'a', 'b'), { recursive: true });
  mkdirSync(join(root, 'other'));
  writeFileSync(join(root, 'other', 'kept'), '');
});

const remove = () => using(Directory.open(root), (parent) => removeTree(parent, 'tree'));
const left = () => [readdirSync(root), readdirSync(join(root, 'other'))];

test('removes everything in a directory, but not what its links lead to', async () => {
  writeFileSync(join(tree, 'a', 'file'), '');
  symlinkSync(join(root, 'other'), join(tree, 'a', 'b', 'link'));
  // A name that is no valid UTF-8.
  writeFileSync(Buffer.concat([Buffer.from(`${tree}/`), Buffer.from([0xff, 0xfe])]), '');
  chmodSync(join(tree, 'a'), 0o555);
  await remove();
  expect(left()).toEqual([['other'], ['kept']]);
  await remove();
});

const testOnLinux = skipUnless(test, process.platform === 'linux', 'needs Linux');

testOnLinux('removes a tree that is deeper than any path can be', async () => {
  let deep = Directory.open(tree);
  for (let n = 0; n < 10; n += 1) deep = using(deep, (top) => top.descend(Array(250).fill('dir'), { create: true }));
  using(deep, () => writeFileSync(deep.pathOf('file'), ''));
  await remove();
  expect(left()).toEqual([['other'], ['kept']]);
});

const testWithMounts = skipUnless(test, mountProblem(tmpdir()) === undefined, 'needs root and mounts');

testWithMounts('does not enter a mount', async () => {
  const mountPoint = join(tree, 'a', 'b');
  expect(spawnSync('mount', ['--bind', join(root, 'other'), mountPoint]).status).toBe(0);
  try {
    await expect(remove()).rejects.toMatchObject({ code: 'EBUSY', message: expect.stringContaining(mountPoint) });
  } finally {
    spawnSync('umount', [mountPoint]);
  }
  expect(readdirSync(join(root, 'other'))).toEqual(['kept']);
});
