// Reads from Git how the working tree differs from a commit.
import { spawnSync } from 'node:child_process';

const MAX_OUTPUT_BYTES = 2 ** 28;
const runGit = (root, args) => spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: MAX_OUTPUT_BYTES });

function readGit(root, commit, args) {
  const { status, stdout, stderr, error } = runGit(root, args);
  if (status !== 0) throw new Error(`Failed to compare with "${commit}": ${error?.message ?? stderr.trim()}`);
  return stdout;
}

/** @returns {string[]} the paths that differ from a commit, including uncommitted and untracked files */
export function listChanges(root, commit) {
  return [
    ['diff', '--name-only', '--no-renames', '-z', '--end-of-options', commit, '--'],
    ['ls-files', '--others', '--exclude-standard', '-z'],
  ].flatMap((args) => readGit(root, commit, args).split('\0').filter(Boolean));
}

/** @returns {string | undefined} the text that a file had in a commit, if it existed */
export function readCommitted(root, commit, path) {
  const { status, stdout } = runGit(root, ['show', '--end-of-options', `${commit}:./${path}`]);
  return status === 0 ? stdout : undefined;
}

/** @returns {[number, number][] | undefined} the first and last line of each added or changed passage, unless the whole file is new */
export function listChangedLines(root, commit, path) {
  if (readCommitted(root, commit, path) === undefined) return undefined;
  const args = ['diff', '--unified=0', '--no-color', '--no-ext-diff', '--end-of-options', commit, '--', path];
  return Array.from(readGit(root, commit, args).matchAll(/^@@ -\S+ \+(\d+)(?:,(\d+))? @@/gm))
    .filter(([, , count]) => count !== '0')
    .map(([, first, count = '1']) => [Number(first), Number(first) + Number(count) - 1]);
}
