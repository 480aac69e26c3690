// The tier of a test file is in its name: `name.test.ts`, `name.integration.test.ts` or `name.system.test.ts`. Property tests and
// simulations have `prop` and `sim` in place of `test`.
import { existsSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

export const TIERS = ['unit', 'integration', 'system'];

/** Files of these tiers that CI runs again on a second version of Node.js. They start the built programs and load extensions. */
export const SMOKE_TESTS = [
  'certificates/trust-anchors',
  'e2e/lifecycle',
  'e2e/job-files',
  'e2e/template-renderer',
  'e2e/typescript-jobs',
  'extensions/loading',
  'extensions/provided-modules',
];

/** Where a run of a tier leaves its results, relative to the directory in which Jest started. */
export const resultsFile = (tier) => `.cache/${tier}-results.json`;

/** Matches the test files of a tier, of `smoke`, or of all tiers. */
export function testPattern(tier) {
  if (tier === 'smoke') return `test/src/(${SMOKE_TESTS.join('|')})\\.\\w+\\.test\\.ts$`;
  if (tier !== undefined && !TIERS.includes(tier)) throw new Error(`unknown tier "${tier}"; use ${TIERS.join(', ')}`);
  const infix = tier === 'unit' ? '(?<!\\.integration|\\.system)' : `\\.${tier}`;
  return `${tier === undefined ? '' : infix}\\.(test|prop|sim)\\.ts$`;
}

/** The tier of a file; `undefined` if it is not a test. */
export const tierOf = (path) => TIERS.find((tier) => new RegExp(testPattern(tier)).test(path));

/** Directories that can hold a workspace package, relative to the root. */
export function workspaceDirectories(root) {
  const nested = ['packages', 'apps', 'docs'].flatMap((parent) =>
    readdirSync(join(root, parent)).map((name) => `${parent}/${name}`),
  );
  return [...nested, 'test', 'bench'].filter((directory) => existsSync(join(root, directory, 'package.json')));
}

/** The packages that have tests of a tier, as `{ directory, resultsFile, files }`. Paths are relative to the root. */
export function suitesOf(root, tier) {
  const pattern = new RegExp(testPattern(tier));
  return workspaceDirectories(root)
    .map((directory) => ({
      directory,
      // Each package runs its own unit tests. The other tiers run from the root.
      resultsFile: join(tier === 'unit' ? directory : '', resultsFile(tier)),
      files: readdirSync(join(root, directory, 'src'), { recursive: true })
        .map((name) => `${directory}/src/${name.replaceAll(sep, '/')}`)
        .filter((path) => pattern.test(path)),
    }))
    .filter(({ files }) => files.length > 0);
}
