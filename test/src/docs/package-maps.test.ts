import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';

const MAX_LINES_WITHOUT_MAP = 10_000;
const MAP_START = '\n## Directories\n\n| Directory in `src` | Contents |\n|---|---|\n';

/** The files below `src`, relative to it. */
const filesOf = (directory: string): readonly string[] =>
  readdirSync(join(root, directory, 'src'), { recursive: true, encoding: 'utf8' });

const isSource = (file: string): boolean =>
  /\.c?tsx?$/.test(file) && !/\.(?:test|prop|sim)\./.test(file) && !file.split(sep).includes('testing');

const sourceLines = (directory: string): number =>
  filesOf(directory)
    .filter(isSource)
    .reduce((sum, file) => sum + readFileSync(join(root, directory, 'src', file), 'utf8').split('\n').length - 1, 0);

/** The directories directly in `src`, except empty ones, which Git does not track. */
function sourceDirectories(directory: string): readonly string[] {
  const nested = filesOf(directory).filter((file) => file.includes(sep));
  return [...new Set(nested.map((file) => file.slice(0, file.indexOf(sep))))];
}

/** The directories that the map in a README describes. A row may name several. */
function mappedDirectories(directory: string): readonly string[] {
  const [, rest = ''] = readFileSync(join(root, directory, 'README.md'), 'utf8').split(MAP_START);
  const [table = ''] = rest.split('\n\n');
  return table.split('\n').flatMap((row) => {
    const [, names = '', contents = ''] = row.split('|');
    return contents.trim() === '' ? [] : names.split(',').map((name) => name.trim().replaceAll('`', ''));
  });
}

const packages = workspaceDirs.filter((directory) => /^(?:packages|apps)\//.test(directory));
const large = packages.filter((directory) => sourceLines(directory) > MAX_LINES_WITHOUT_MAP);
// A smaller package needs no map, but one that it has must be right too.
const checked = packages.filter((directory) => large.includes(directory) || mappedDirectories(directory).length > 0);

test.each(checked)('the map in the README of %s names each directory of its src once', (directory) => {
  expect(mappedDirectories(directory).toSorted()).toEqual(sourceDirectories(directory).toSorted());
});

test('finds the large packages', () => {
  expect(large).toEqual(expect.arrayContaining(['packages/client', 'apps/console']));
});
