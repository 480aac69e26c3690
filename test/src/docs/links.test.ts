import { expect, test } from '@jest/globals';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';

const SKIPPED = new Set(['node_modules', 'dist', '.git', '.cache', '.turbo']);

const documents = (directory: string): readonly string[] =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return SKIPPED.has(entry.name) ? [] : documents(join(directory, entry.name));
    return entry.name.endsWith('.md') ? [join(directory, entry.name)] : [];
  });

test.each(documents(root).map((path) => [relative(root, path)]))(
  'every link in %s points to an existing file',
  (name) => {
    const path = join(root, name);
    const targets = [...readFileSync(path, 'utf8').matchAll(/\]\(([^)\s]+)\)/g)].map((match) => match[1] ?? '');
    const local = targets.filter((target) => !/^(https?:|#)/.test(target)).map((target) => target.replace(/#.*/, ''));
    expect(local.filter((target) => !existsSync(join(dirname(path), target)))).toEqual([]);
  },
);

test('every package, app and example directory has a description', () => {
  const without = workspaceDirs.filter((directory) => !existsSync(join(root, directory, 'README.md')));
  expect(without).toEqual([]);
});
