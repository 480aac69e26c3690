import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { isPrivateName, listTree } from './file-tree.js';

test('private names are known in any case, but not those that resemble them', () => {
  const names = ['.yarnrc.yml', '.envrc', '.env_a', '.env-a', '.ENV'];
  expect([...names, '.gitignore', '.environment', 'a.env.js'].filter(isPrivateName)).toEqual(names);
});

test('no rule adds a repository or a special file', () => {
  const root = writeFiles(createTempDirectory(), { '.git/HEAD': '', '.env': '' });
  execFileSync('mkfifo', [`${root}/pipe`]);
  expect(listTree(root, undefined, () => true).omitted).toEqual([`${root}/.git`, `${root}/pipe`]);
});
