import { expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { measureTree } from './measure-tree.js';

const MIB = 2 ** 20;

/** Runs a script in a new directory, beside `outside` with a file of 1 MiB. */
function createTree(script: string): string {
  const cwd = createTempDirectory();
  const setup = `mkdir tree outside; head -c ${MIB} /dev/urandom > outside/file; cd tree`;
  execFileSync('sh', ['-ec', `${setup}; ${script}`], { cwd });
  return join(cwd, 'tree');
}

async function measure(path: string): Promise<readonly unknown[]> {
  const { bytes, entries, isPartial } = await measureTree(path, {
    maxEntries: 80,
    signal: new AbortController().signal,
  });
  return [Math.round(bytes / MIB), entries, isPartial];
}

test.each([
  ['hard links once', 'mkdir d; cp ../outside/file d/a; ln d/a b', [1, 3, false]],
  ['nothing behind symlinks and pipes', 'ln -s ../outside a; ln -s ../outside/file b; mkfifo c', [0, 3, false]],
  ['no holes', 'dd if=/dev/null of=a bs=1024 seek=100000 2>&1', [0, 1, false]],
  ['a limited number of entries', 'touch $(seq 100)', [0, 80, true]],
  ['a limited depth', `mkdir -p ${'d/'.repeat(70)}`, [0, 64, true]],
  ['nothing in a directory that is gone', 'rmdir ../tree', [0, 0, false]],
])('counts %s', async (_name, script, expected) => {
  expect(await measure(createTree(script))).toEqual(expected);
});

skipUnless(
  test,
  process.platform === 'linux' && process.getuid?.() === 0,
  'needs root',
)('enters no bind mount', async () => {
  const tree = createTree('mkdir volume; mount --bind ../outside volume');
  const size = await measure(tree);
  execFileSync('umount', [join(tree, 'volume')]);
  expect(size).toEqual([0, 1, false]);
});
