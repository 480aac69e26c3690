// The tier of a test file is in its name: `name.test.ts`, `name.integration.test.ts` or `name.system.test.ts`. Property tests and
// simulations have `prop` and `sim` in place of `test`.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

export const TIERS = ['unit', 'integration', 'system'];

/** Where a run of a tier leaves its results, relative to the directory in which Jest started. */
export const resultsFile = (tier) => `.cache/${tier === 'gate' ? 'system' : tier}-results.json`;

/**
 * Reads files that CI runs: `gate` on every change, `smoke` on its second version of Node.js, or `isolation` on Debian 13.
 * @returns {string[]}
 */
export function readSelection(name) {
  const selections = JSON.parse(readFileSync(new URL('../../test/gate.json', import.meta.url), 'utf8'));
  return Object.values(selections[name]).flat();
}

/** Matches exactly these files, which are relative to the root. */
export const patternOfFiles = (files) => `(^|/)(${files.join('|').replaceAll('.', '\\.')})$`;

/** The quick tests that read Markdown. They run as the part `docs`, so that editing a page repeats no others. */
const READS_PAGES = '(^|/)test/src/(docs/|workspace/table-rows\\.)';

/** Matches the test files that run in a tier, a selection or `docs`, or all test files. */
export function testPattern(part) {
  if (['gate', 'smoke', 'isolation'].includes(part)) return patternOfFiles(readSelection(part));
  if (part === 'docs') return `${READS_PAGES}.*(?<!\\.system)${namePattern()}`;
  return part === 'unit' || part === 'integration' ? `^(?!.*${READS_PAGES}).*${namePattern(part)}` : namePattern(part);
}

function namePattern(tier) {
  if (tier !== undefined && !TIERS.includes(tier)) throw new Error(`unknown tier "${tier}"; use ${TIERS.join(', ')}`);
  const infix = tier === 'unit' ? '(?<!\\.integration|\\.system)' : `\\.${tier}`;
  return `${tier === undefined ? '' : infix}\\.(test|prop|sim)\\.ts$`;
}

/** The tier of a file; `undefined` if it is not a test. */
export const tierOf = (path) => TIERS.find((tier) => new RegExp(namePattern(tier)).test(path));

/** The parts that together run every test file exactly once. */
const PARTS = [...TIERS, 'docs'];

/** The part that runs a test file. */
export const partOf = (path) => PARTS.find((part) => new RegExp(testPattern(part)).test(path));

const NEEDS = ['real-time', 'registry'];

/**
 * Reads the lines `// @needs NAME` of a system test file. With `real-time`, it depends on short leases, heartbeats or probes. With
 * `registry`, it downloads packages, and so keeps the network of the machine.
 * @param {string} path
 * @returns {ReadonlySet<string>}
 */
export function readNeeds(path) {
  const needs = Array.from(readFileSync(path, 'utf8').matchAll(/^\/\/ @needs (.*)$/gm), ([, name]) => name);
  const unknown = needs.find((name) => !NEEDS.includes(name));
  if (unknown !== undefined) throw new Error(`${path} needs "${unknown}"; use ${NEEDS.join(' or ')}`);
  return new Set(needs);
}

/** Directories that can hold a workspace package, relative to the root. */
export function workspaceDirectories(root) {
  const nested = ['packages', 'apps', 'docs', 'examples'].flatMap((parent) =>
    readdirSync(join(root, parent)).map((name) => `${parent}/${name}`),
  );
  return [...nested, 'test', 'bench'].filter((directory) => existsSync(join(root, directory, 'package.json')));
}

/** Lists the test files of a package, relative to the root: those of one part, or all. */
export function listTests(root, directory, part) {
  const pattern = new RegExp(testPattern(part));
  return readdirSync(join(root, directory, 'src'), { recursive: true })
    .map((name) => `${directory}/src/${name.replaceAll(sep, '/')}`)
    .filter((path) => pattern.test(path));
}

/** The packages that have tests of a tier, as `{ directory, resultsFile, files }`. Paths are relative to the root. */
export function suitesOf(root, tier) {
  return workspaceDirectories(root)
    .map((directory) => ({
      directory,
      // Each package runs its own unit tests. The other tiers run from the root.
      resultsFile: join(tier === 'unit' ? directory : '', resultsFile(tier)),
      files: listTests(root, directory, tier),
    }))
    .filter(({ files }) => files.length > 0);
}
