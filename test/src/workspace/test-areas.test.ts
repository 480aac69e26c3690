import { expect, test } from '@jest/globals';
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { root, workspaceDirs } from './workspace-dirs.js';

type Paths = readonly string[];

const { beginsWithAny, readAreas, selectSystemTests } = (await import(join(root, 'scripts/test-areas.mjs'))) as {
  beginsWithAny: (path: string, prefixes: Paths) => boolean;
  readAreas: (root: string) => {
    everything: Paths;
    nothing: Paths;
    areas: Record<string, { sources: Paths; tests: Paths }>;
  };
  selectSystemTests: (root: string, changes: Paths) => Paths;
};

const { everything, nothing, areas } = readAreas(root);
const sources = Object.values(areas).flatMap((area) => area.sources);
const tests = Object.values(areas).flatMap((area) => area.tests);
const select = (...changes: Paths) => selectSystemTests(root, changes);
const all = select('pnpm-lock.yaml');

test('every system test file belongs to an area of test/areas.json', () => {
  expect(all.length).toBeGreaterThan(200);
  expect(all.filter((file) => !beginsWithAny(file, tests))).toEqual([]);
});

test('every package and app belongs to an area of test/areas.json as a whole, or concerns everything', () => {
  const products = workspaceDirs.filter((directory) => /^(packages|apps)\//.test(directory));
  expect(products.filter((directory) => ![...sources, ...everything].includes(`${directory}/`))).toEqual([]);
});

test('every entry of test/areas.json matches a file', () => {
  const exists = (prefix: string) =>
    existsSync(join(root, dirname(prefix))) &&
    readdirSync(join(root, dirname(prefix))).some((name) => name.startsWith(basename(prefix)));
  expect([...sources, ...everything, ...nothing].filter((prefix) => !exists(prefix))).toEqual([]);
  expect(tests.filter((prefix) => !all.some((file) => file.startsWith(prefix)))).toEqual([]);
});

test('a source file selects the tests of its areas and of its package, and no others', () => {
  const selected = select('packages/client/src/volumes/deleted.ts');
  expect(selected).toContain('test/src/csi/node.system.test.ts');
  expect(selected).toContain('test/src/e2e/reboot.system.test.ts');
  expect(selected).toContain('packages/client/src/cgroups/cgroups.system.test.ts');
  expect(selected).not.toContain('test/src/interop/membership.system.test.ts');
});

test('a helper selects the tests that import it, and a program of the tests those of its directory', () => {
  const users = select('test/src/docs/test-hosts.ts');
  expect(users).toContain('test/src/deploy/acceptance.system.test.ts');
  expect(users).not.toContain('test/src/csi/node.system.test.ts');
  expect(select('test/src/csi/plugin/main.ts')).toContain('test/src/csi/node.system.test.ts');
});

test('a test file selects at most itself', () => {
  const file = 'test/src/csi/node.system.test.ts';
  expect(select(file, 'packages/csi/src/a.test.ts', 'test/src/deleted.system.test.ts', 'bench/run.mjs')).toEqual([
    file,
  ]);
});

test('a file that no area knows selects everything', () => {
  expect(select('packages/new/src/index.ts')).toEqual(all);
});
