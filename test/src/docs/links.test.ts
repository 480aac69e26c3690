import { expect, test } from '@jest/globals';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';
import { DOCUMENTS, type Document } from './documents.js';

const localLinks = ({ path, links }: Document) =>
  links
    .filter((link) => !/^[a-z]+:/.test(link))
    .map((link) => {
      const [file = '', anchor] = link.split('#');
      return { link, anchor, target: file === '' ? path : join(dirname(path), file) };
    });

test.each(DOCUMENTS)('every link in $path points to an existing file and heading', (document) => {
  const broken = localLinks(document).filter(({ target, anchor }) => {
    if (anchor === undefined) return !existsSync(join(root, target));
    return DOCUMENTS.find(({ path }) => path === target)?.anchors.has(anchor) !== true;
  });
  expect(broken.map(({ link }) => link)).toEqual([]);
});

test('the index lists every page of the manual', () => {
  const [index, ...pages] = DOCUMENTS.filter(({ path }) => path.startsWith('docs/')).toSorted(
    (a, b) => Number(b.path === 'docs/README.md') - Number(a.path === 'docs/README.md'),
  );
  const listed = new Set(localLinks(index as Document).map(({ target }) => target));
  expect(pages.map(({ path }) => path).filter((path) => !listed.has(path))).toEqual([]);
});

test('every package, app and example directory has a description', () => {
  const without = workspaceDirs.filter((directory) => !existsSync(join(root, directory, 'README.md')));
  expect(without).toEqual([]);
});
