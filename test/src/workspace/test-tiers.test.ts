import { expect, test } from '@jest/globals';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { root, workspaceDirs } from './workspace-dirs.js';

const { TIERS, readNeeds, readSelection, suitesOf, testPattern } = (await import(
  join(root, 'tooling/jest/tiers.mjs')
)) as {
  TIERS: readonly string[];
  readNeeds: (path: string) => ReadonlySet<string>;
  readSelection: (name: string) => readonly string[];
  suitesOf: (root: string, tier: string) => readonly { directory: string; files: readonly string[] }[];
  testPattern: (tier?: string) => string;
};

const suites = [...TIERS, 'docs'].flatMap((tier) => suitesOf(root, tier));
const scheduled = suites.flatMap(({ files }) => files);
const sources = workspaceDirs
  .map((directory) => join(directory, 'src'))
  .filter((directory) => existsSync(join(root, directory)))
  .flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' }).map((name) =>
      join(directory, name).replaceAll(sep, '/'),
    ),
  )
  .filter((path) => /\.[cm]?[jt]sx?$/.test(path));

test.each([
  ['src/a.test.ts', ['unit']],
  ['src/a.prop.ts', ['unit']],
  ['src/system/file-system.test.ts', ['unit']],
  ['src/a.integration.test.ts', ['integration']],
  ['src/a.integration.sim.ts', ['integration']],
  ['src/a.system.test.ts', ['system']],
  ['src/a.system.ts', []],
])('%s is in the tiers %j, and a run without a tier agrees', (path, tiers) => {
  expect(TIERS.filter((tier) => new RegExp(testPattern(tier)).test(path))).toEqual(tiers);
  expect(new RegExp(testPattern()).test(path)).toBe(tiers.length > 0);
});

test('every file that is named like a test, or declares tests at its top level, is in exactly one tier', () => {
  // It has the text of the test that `extension init` writes.
  const template = 'packages/cli/src/extension/project-files.ts';
  const tests = sources.filter(
    (path) =>
      /\.(test|spec|prop|sim|integration|system)\.\w+$/.test(path) ||
      (path !== template && /^(test|describe)[.(]/m.test(readFileSync(join(root, path), 'utf8'))),
  );
  expect(tests.length).toBeGreaterThan(500);
  expect(scheduled.toSorted()).toEqual(tests.toSorted());
});

test('no test outside of the part `docs` and the system tier reads the manual, which is not among their inputs', () => {
  const readsPage = /['`/](docs\/[\w/-]+|CHANGELOG|CONTRIBUTING|ARCHITECTURE)\.md'|\/docs\/(documents|page-steps)\.js/;
  const readers = ['unit', 'integration']
    .flatMap((tier) => suitesOf(root, tier).flatMap(({ files }) => files))
    .filter((file) => readsPage.test(readFileSync(join(root, file), 'utf8')));
  expect(readers).toEqual([]);
});

test('no name has an unknown tier, which would make the file a unit test', () => {
  expect(scheduled.filter((path) => !/\/[\w-]+(\.guards)?(\.integration|\.system)?\.\w+\.ts$/.test(path))).toEqual([]);
});

test.each(['gate', 'smoke', 'isolation'])('every file of %s exists', (name) => {
  const found = suitesOf(root, name).flatMap(({ files }) => files);
  expect(found.toSorted()).toEqual(readSelection(name).toSorted());
});

test('the gate has only system tests, which `npm test` does not run', () => {
  expect(readSelection('gate').filter((file) => !file.includes('.system.'))).toEqual([]);
});

test('a system test with a lease of a few seconds has the line "// @needs real-time"', () => {
  const hasShortLease = /lease_ttl = "\ds"|LEASE_SECONDS = \d;/;
  const unmarked = suitesOf(root, 'system')
    .flatMap(({ files }) => files)
    .filter((file) => !readNeeds(join(root, file)).has('real-time'))
    .filter((file) => hasShortLease.test(readFileSync(join(root, file), 'utf8')));
  expect(unmarked).toEqual([]);
});

test('every package with tests has a script that runs them', () => {
  const without = suites.filter(({ directory }) => {
    const manifest = readFileSync(join(root, directory, 'package.json'), 'utf8');
    return !manifest.includes('"test:unit": "STEPPE_TEST_TIER=unit jest"') || !manifest.includes('/jest.config.mjs"');
  });
  expect(without.map(({ directory }) => directory)).toEqual([]);
});
