import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { README_EXAMPLES } from './readme-examples.js';

const directory = join(root, 'docs/alone/src');

test.each(readdirSync(directory))('%s is the program of its README, and uses no other feature', (file) => {
  const name = basename(file, '.ts');
  const example = README_EXAMPLES.find((candidate) => candidate.name === name);
  // A region needs a store for its state.
  const allowed = new Set([name, 'runtime', 'domain', ...(name === 'region' ? ['state'] : [])]);
  expect(example?.program).toBe(readFileSync(join(directory, file), 'utf8'));
  expect(example?.imports.filter((imported) => !allowed.has(imported))).toEqual([]);
});
