// Each prebundled package has a stamp with the digest of its inputs, which tells a run without turbo whether it is up to date.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '../..');
export const BUNDLES = '.cache/prebundled';
export const STAMP = `${BUNDLES}/stamp`;

const COMMON_INPUTS = ['pnpm-lock.yaml', 'tooling/jest/prebundle.mjs', 'scripts/packaging/lmdb-binary.mjs'];
const SOURCE = /(?<!\.test|\.prop|\.sim)\.(?:c?ts|json)$/;

/** @param {string} directory - the absolute path of a package, or the root for inversify */
export function digestInputs(directory) {
  const hash = createHash('sha1');
  for (const file of COMMON_INPUTS) hash.update(readFileSync(join(ROOT, file)));
  if (directory !== ROOT) {
    const sources = readdirSync(join(directory, 'src'), { recursive: true }).filter((name) => SOURCE.test(name));
    for (const name of ['../package.json', ...sources.toSorted((a, b) => (a < b ? -1 : 1))])
      hash.update(name).update(readFileSync(join(directory, 'src', name)));
  }
  return hash.digest('hex');
}

/** @param {string} directory */
export function isUpToDate(directory) {
  const stamp = join(directory, STAMP);
  return existsSync(stamp) && readFileSync(stamp, 'utf8') === digestInputs(directory);
}
