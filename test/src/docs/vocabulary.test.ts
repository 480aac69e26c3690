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

/** Build output, and data that was recorded elsewhere or by an earlier release. */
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
      BANNED.filter(([, paraphrase]) => paraphrase.test(line)).map(
        ([term]) => `${relative(root, path)}: write "${term}" in: ${line.trim()}`,
      ),
    ),
  );
  expect(findings).toEqual([]);
});
