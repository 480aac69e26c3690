import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';
import { README_EXAMPLES } from './readme-examples.js';

/** The directories that ARCHITECTURE.md lists below a heading. */
function packagesBelow(heading: string): readonly string[] {
  const sections = readFileSync(join(root, 'ARCHITECTURE.md'), 'utf8').split(/^#+ /m);
  return sections.find((section) => section.startsWith(`${heading}\n`))?.match(/packages\/[\w-]+/g) ?? [];
}

const withExample = README_EXAMPLES.map(({ directory }) => directory);

test('every package is in one group', () => {
  const grouped = ['Libraries', 'Extension API', 'Internals'].flatMap(packagesBelow);
  expect(grouped.toSorted()).toEqual(workspaceDirs.filter((directory) => directory.startsWith('packages/')).toSorted());
});

test.each([...packagesBelow('Libraries'), 'packages/extension', 'packages/agent', 'apps/server', 'apps/worker'])(
  'the README of %s has an example',
  (directory) => {
    expect(withExample).toContain(directory);
  },
);
