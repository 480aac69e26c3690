import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { deleteTree } from './delete-tree.js';

const remove = (path: string) => rm(path, { recursive: true });

test('enters neither mounts nor links, and empties a root that is a mount', async () => {
  const top = createTempDirectory();
  const [root, mount] = [join(top, 'data'), join(top, 'data/a/disk')];
  for (const path of ['data/a/disk/rows', 'data/a/disk2/x', 'data/b', 'outside/rows'])
    mkdirSync(join(top, path), { recursive: true });
  symlinkSync(join(top, 'outside'), join(root, 'a/link'));
  const list = (): string => readdirSync(top, { recursive: true, encoding: 'utf8' }).toSorted().join(' ');
  expect(await deleteTree(root, ['/', mount], remove)).toEqual([mount]);
  expect(list()).toBe('data data/a data/a/disk data/a/disk/rows outside outside/rows');
  await deleteTree(root, [root], remove);
  expect(list()).toBe('data outside outside/rows');
});
