import { expect, test } from '@jest/globals';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { root, workspaceDirs } from './workspace-dirs.js';

const { SMOKE_TESTS, TIERS, suitesOf, testPattern } = (await import(join(root, 'tooling/jest/tiers.mjs'))) as {
  SMOKE_TESTS: readonly string[];
  TIERS: readonly string[];
  suitesOf: (root: string, tier: string) => readonly { directory: string; files: readonly string[] }[];
  testPattern: (tier?: string) => string;
};

const suites = TIERS.flatMap((tier) => suitesOf(root, tier));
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

test('no name has an unknown tier, which would make the file a unit test', () => {
  expect(scheduled.filter((path) => !/\/[\w-]+(\.integration|\.system)?\.\w+\.ts$/.test(path))).toEqual([]);
});

test('every smoke test exists', () => {
  expect(suitesOf(root, 'smoke').flatMap(({ files }) => files)).toHaveLength(SMOKE_TESTS.length);
});

test('every package with tests has a script that runs them', () => {
  const without = suites.filter(({ directory }) => {
    const manifest = readFileSync(join(root, directory, 'package.json'), 'utf8');
    return !manifest.includes('"test:unit": "STEPPE_TEST_TIER=unit jest"') || !manifest.includes('/jest.config.mjs"');
  });
  expect(without.map(({ directory }) => directory)).toEqual([]);
});
