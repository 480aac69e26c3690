import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';

const readmes = workspaceDirs.filter(
  (directory) => directory.startsWith('packages') && directory !== 'packages/testing',
);

test.each(readmes)('the README of %s says which packages its example needs', (directory) => {
  const readme = readFileSync(join(root, directory, 'README.md'), 'utf8');
  const installed = /\$ npm install (.+)/.exec(readme)?.[1]?.split(' ');
  const example = /## Smallest example[^]*?```ts\n([^]*?)```/.exec(readme)?.[1] ?? '';
  const imported = [...example.matchAll(/from '(@steppe\/[\w-]+|inversify)/g)].map((match) => match[1]);
  expect(new Set(installed)).toEqual(new Set(imported));
});
