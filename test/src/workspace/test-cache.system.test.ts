import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from './workspace-dirs.js';

type Variables = Readonly<Record<string, string>>;

interface PlannedTask {
  readonly taskId: string;
  readonly task: string;
  readonly hash: string;
  readonly command: string;
}

const GENERATED: ReadonlySet<string> = new Set(['.git', '.cache', '.turbo', 'node_modules', 'dist', 'tarballs']);
const SUITES = ['test:unit', 'jest:docs', 'jest:integration'];
const FROM_OUTSIDE = [
  '@steppe/test#test:unit',
  '@steppe/docs-extending#test:unit',
  '//#jest:docs',
  '//#jest:integration',
];

/** Files are edited in a copy, because other suites are using the checkout. */
let copy: string;
let before: readonly PlannedTask[];

beforeAll(() => {
  copy = createTempDirectory();
  cpSync(root, copy, { recursive: true, filter: (path) => path === root || !GENERATED.has(basename(path)) });
  before = plan();
});

/** The tasks that turbo would run for the given ones. */
function dryRun(tasks: readonly string[], variables: Variables = {}): readonly PlannedTask[] {
  const output = execFileSync(join(root, 'node_modules/.bin/turbo'), ['run', ...tasks, '--dry=json'], {
    cwd: copy,
    env: { PATH: process.env['PATH'], TURBO_TELEMETRY_DISABLED: '1', ...variables },
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: 2 ** 28,
  });
  return (JSON.parse(output) as { tasks: PlannedTask[] }).tasks.filter((task) => task.command !== '<NONEXISTENT>');
}

/** The suites of `npm test`. */
function plan(variables: Variables = {}): readonly PlannedTask[] {
  return dryRun(SUITES, variables).filter(({ task }) => SUITES.includes(task));
}

function invalidated(after: readonly PlannedTask[]): readonly string[] {
  const hashes = new Set(before.map(({ hash }) => hash));
  return after.filter(({ hash }) => !hashes.has(hash)).map(({ taskId }) => taskId);
}

function invalidatedBy(path: string): readonly string[] {
  const file = join(copy, path);
  const content = readFileSync(file);
  appendFileSync(file, '\n');
  try {
    return invalidated(plan());
  } finally {
    writeFileSync(file, content);
  }
}

test('unit tests need no build', () => {
  const tasks = new Set(dryRun(['test:unit']).map(({ task }) => task));
  expect(tasks).toEqual(new Set(['test:unit', 'jest:bundle', 'jest:inversify']));
});

test('the integration tier waits for every build, so that none rewrites a file under a running test', () => {
  const awaited = new Set(dryRun(['jest:integration']).map(({ taskId }) => taskId));
  expect(
    dryRun(['build', 'bundle', 'jest:bundle'])
      .map(({ taskId }) => taskId)
      .filter((id) => !awaited.has(id)),
  ).toEqual([]);
});

test('a test file invalidates the unit tests of no other package', () => {
  const suites = invalidatedBy('packages/hcl/src/functions/functions.test.ts');
  expect(new Set(suites)).toEqual(new Set(['@steppe/hcl#test:unit', ...FROM_OUTSIDE]));
});

test('a source file invalidates the suites that depend on its package, and no others', () => {
  const suites = invalidatedBy('packages/hcl/src/index.ts');
  const dependents = ['hcl', 'domain', 'region', 'server'].map((name) => `@steppe/${name}#test:unit`);
  expect(suites).toEqual(expect.arrayContaining([...dependents, ...FROM_OUTSIDE]));
  expect(suites).not.toContain('@steppe/values#test:unit');
});

test.each(['docs/reference/differences.json', 'tooling/layers.json', 'test/gate.json', 'examples/shop/start.mjs'])(
  '%s invalidates the suites that test from outside',
  (path) => {
    expect(invalidatedBy(path)).toEqual(expect.arrayContaining(FROM_OUTSIDE));
  },
);

test('pages invalidate only the tests of the docs', () => {
  const everything = () => dryRun([...SUITES, 'checks']);
  const hashes = new Set(everything().map(({ hash }) => hash));
  const pages = ['.', 'docs', 'docs/extending', 'packages/acl', 'apps/server', 'test', 'tooling', 'examples/shop'];
  for (const directory of pages) appendFileSync(join(copy, directory, 'README.md'), '\n');
  before = plan();
  const changed = everything().filter(({ hash }) => !hashes.has(hash));
  expect(changed.map(({ taskId }) => taskId)).toEqual(['//#jest:docs']);
});

test('the scripts that run tests invalidate every suite', () => {
  expect(invalidatedBy('tooling/jest/environment.mjs')).toHaveLength(before.length);
});

test('a switch for more tests invalidates every suite', () => {
  expect(invalidated(plan({ STEPPE_TEST_GO: '1' }))).toHaveLength(before.length);
});

test('no tier replays the results of another', () => {
  expect(new Set(before.map(({ hash }) => hash)).size).toBe(before.length);
});
