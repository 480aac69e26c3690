import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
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
const FROM_OUTSIDE = ['@steppe/test#test', '@steppe/docs-extending#test'];

/** Files are edited in a copy, because other suites are using the checkout. */
let copy: string;
let suiteCommand: (tier: string, args: readonly string[]) => { readonly args: string[]; readonly env: Variables };
let before: readonly PlannedTask[];

beforeAll(async () => {
  ({ suiteCommand } = (await import(join(root, 'scripts/suites.mjs'))) as { suiteCommand: typeof suiteCommand });
  copy = mkdtempSync(join(tmpdir(), 'steppe-test-cache-'));
  cpSync(root, copy, { recursive: true, filter: (path) => path === root || !GENERATED.has(basename(path)) });
  before = plan();
});
afterAll(() => rmSync(copy, { recursive: true, force: true }));

/** The commands that turbo would run for a tier. */
function plan(variables: Variables = {}, tier = 'unit'): readonly PlannedTask[] {
  const command = suiteCommand(tier, ['--dry=json']);
  const output = execFileSync(join(root, 'node_modules/.bin/turbo'), command.args, {
    cwd: copy,
    env: { PATH: process.env['PATH'], TURBO_TELEMETRY_DISABLED: '1', ...command.env, ...variables },
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: 2 ** 28,
  });
  return (JSON.parse(output) as { tasks: PlannedTask[] }).tasks.filter((task) => task.command !== '<NONEXISTENT>');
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

test('suites run no build steps, which would rewrite files under the suites of other turbo processes', () => {
  expect(new Set(before.map(({ task }) => task))).toEqual(new Set(['test']));
});

test('a source file invalidates the suites that depend on its package, and no others', () => {
  const suites = invalidatedBy('packages/hcl/src/index.ts');
  const dependents = ['hcl', 'domain', 'region', 'server'].map((name) => `@steppe/${name}#test`);
  expect(suites).toEqual(expect.arrayContaining([...dependents, ...FROM_OUTSIDE]));
  expect(suites).not.toContain('@steppe/values#test');
});

test.each([
  'README.md',
  'docs/reference/differences.json',
  'tooling/layers.json',
  'test/compatibility/released.json',
  'examples/shop/start.mjs',
])('%s invalidates the suites that test from outside', (path) => {
  expect(invalidatedBy(path)).toEqual(expect.arrayContaining(FROM_OUTSIDE));
});

test('the scripts that run tests invalidate every suite', () => {
  expect(invalidatedBy('scripts/jest.mjs')).toHaveLength(before.length);
});

test('a switch for more tests invalidates every suite', () => {
  expect(invalidated(plan({ STEPPE_TEST_GO: '1' }))).toHaveLength(before.length);
});

test('no tier replays the results of another', () => {
  expect(invalidated(plan({}, 'integration'))).toHaveLength(before.length);
});
