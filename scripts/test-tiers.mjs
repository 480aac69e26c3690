// The tier of a test file is in its name: `name.test.ts`, `name.integration.test.ts` or `name.system.test.ts`. Property tests and
// simulations have `prop` and `sim` in place of `test`.
import { existsSync, readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, sep } from 'node:path';

/**
 * How many test files of a tier run at once: `packages` is the number of packages, each with one Jest worker, and `workers` the
 * number of Jest workers of `test/`, which runs beside them. Unit tests only compute. The others mostly wait, so two of them
 * share a core; with five on two cores, tests miss their deadlines.
 */
export const CONCURRENCY = {
  unit: { packages: availableParallelism(), workers: 1 },
  integration: { packages: 2, workers: 2 },
  system: { packages: 1, workers: 3 },
};

export const TIERS = Object.keys(CONCURRENCY);

/** Matches the test files of a tier, or of all tiers. */
export function testPattern(tier) {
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

/** The packages that have tests of a tier, as `{ directory, files }`. Paths are relative to the root. */
export function suitesOf(root, tier) {
  return workspaceDirectories(root)
    .map((directory) => ({
      directory,
      files: readdirSync(join(root, directory, 'src'), { recursive: true })
        .filter((name) => tierOf(name) === tier)
        .map((name) => `${directory}/src/${name.replaceAll(sep, '/')}`),
    }))
    .filter(({ files }) => files.length > 0);
}
