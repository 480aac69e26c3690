import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Paraphrases, each with the term of docs/concepts/glossary.md that replaces it. */
const BANNED: readonly (readonly [term: string, paraphrase: RegExp])[] = [
  ['directory', /(?<![\w$#@/.-])(?<!@param )(?:[Ss]ubf|[Ff])olders?(?![\w=(-]|[./]\w)/],
  ['corrupt', /(?<![\w/.-])[Dd]amaged(?![\w=(-]|[./]\w)/],
  ['quorum', /\b(?:counts? for the|no) majority\b/],
  ['require', /\bdemands (?:that|an?) /],
  ['reschedule', /\bgets a new place\b/],
  ['placement', /\bwait(?:s|ing)? for a place\b/],
];

/** In the manual, a release is only a deployed build of an app. */
const BANNED_IN_MANUAL: typeof BANNED = [
  ['pre-deploy step', /\brelease (?:step|phase)s?\b/i],
  [
    'version',
    /\breleases? (?:of (?:Steppe|Nomad)|\d+\.\d)|\b(?:Steppe|(?:agent|server|node)s? (?:of|runs?) (?:an? )?\w+) releases?\b/i,
  ],
  ['activate', /\breleas(?:es?|ing) (?:an?|the|all) (?:held|imported|jobs?)\b|\bjobs? (?:is|are) released\b/i],
];

const bannedIn = (path: string): typeof BANNED =>
  /^(?:README|docs\/.*)\.md$/.test(relative(root, path)) ? [...BANNED, ...BANNED_IN_MANUAL] : BANNED;

/** Build output, and data that was recorded elsewhere or by an earlier version. */
const SKIPPED =
  /(?:^|\/)(?:\.[^/]+|node_modules|dist|tarballs|recorded-[^/]+|[^/]*fixtures|vectors)$|^test\/(?:stored-data|compatibility)$|^(?:packages|apps)\/[^/]+\/test$/;

const filesIn = (directory: string): readonly string[] =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return SKIPPED.test(relative(root, path)) ? [] : filesIn(path);
    return /\.(?:md|tsx?|mjs)$/.test(entry.name) ? [path] : [];
  });

/** The lines of comments or Markdown, without code. */
function readProse(path: string): readonly string[] {
  const source = readFileSync(path, 'utf8');
  const lines = path.endsWith('.md')
    ? source.replace(/^ *```[^]*?^ *```/gm, '').split('\n')
    : source.split('\n').filter((line) => /^\s*(?:\/\/|\/\*|\* )/.test(line));
  return lines.map((line) => line.replace(/`[^`]*`/g, '``'));
}

test('comments and documents use the terms of the glossary', () => {
  const findings = filesIn(root).flatMap((path) =>
    readProse(path).flatMap((line) =>
      bannedIn(path)
        .filter(([, paraphrase]) => paraphrase.test(line))
        .map(([term]) => `${relative(root, path)}: write "${term}" in: ${line.trim()}`),
    ),
  );
  expect(findings).toEqual([]);
});

test('guides leave the versions of Steppe to the changelog', () => {
  const guides = ['start', 'concepts', 'jobs', 'operating', 'extending', 'alone'].flatMap((name) =>
    filesIn(join(root, 'docs', name)).filter((path) => path.endsWith('.md')),
  );
  const findings = guides.flatMap((path) =>
    readProse(path)
      .filter((line) => /(?<![\d.])0\.\d{1,2}\.0(?!\.?\d)/.test(line))
      .map((line) => `${relative(root, path)}: ${line.trim()}`),
  );
  expect(findings).toEqual([]);
});
