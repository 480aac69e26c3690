import { readdirSync } from 'node:fs';
import { DOCUMENTS, type Document } from '../docs/documents.js';
import { root } from '../workspace/workspace-dirs.js';
import { listPublished } from './surface.js';

const PUBLISHED = listPublished(root);

function isForUsers({ path }: Document): boolean {
  const owner = /^(?:packages|apps)\/([\w-]+)\/README\.md$/.exec(path)?.[1];
  if (owner !== undefined) return PUBLISHED.includes(`@steppe/${owner}`);
  return /^(?:README\.md|examples\/|docs\/(?!internals\/|design\.md))/.test(path);
}

/** The manual without its pages for contributors, and the READMEs of the published packages. */
export const USER_PAGES: readonly Document[] = DOCUMENTS.filter(isForUsers);

const isLinked = (name: string): boolean => USER_PAGES.some(({ links }) => links.some((link) => link.endsWith(name)));

/** The programs and jobs beside the manual, relative to the root. A test counts only if a page links to it. */
export const EXAMPLE_FILES: readonly string[] = ['docs/extending/src', 'examples'].flatMap((directory) =>
  readdirSync(`${root}/${directory}`)
    .filter((name) => /\.(?:ts|mjs|hcl)$/.test(name) && (!name.includes('.test.') || isLinked(name)))
    .map((name) => `${directory}/${name}`),
);
