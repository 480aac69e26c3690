import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, Program } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './workspace-dirs.js';

const LIBRARY = `let uses = 0;
  export const counter = { next: () => (uses += 1) };
  export const loadLater = () => import('./late.mjs');`;

/** Each file expects a clean start, and then leaves everything changed. */
const testFile = (name: string) => `
  import { beforeEach, expect, jest, test } from '@jest/globals';
  import { appendFileSync } from 'node:fs';
  import { counter, loadLater } from './library.mjs';
  const log = (line) => appendFileSync(new URL('log', import.meta.url), line + '\\n');
  const isClean = () => [
    globalThis.leftover === undefined,
    process.env.LEFTOVER === undefined,
    process.env.PATH !== undefined,
    fetch.name === 'fetch',
    !jest.isMockFunction(counter.next),
    setTimeout.clock === undefined,
    globalThis[Symbol.for('TEST_TIMEOUT_SYMBOL')] === undefined,
  ];
  const atStart = isClean();
  jest.setTimeout(100_000);
  beforeEach(() => log('hook'));
  globalThis[Symbol.for('steppe.cleanups')].push(() => log('cleanup'));
  test('${name}', async () => {
    expect(atStart).toEqual(atStart.map(() => true));
    const use = counter.next();
    log('use ' + use);
    if (use === 3) expect((await loadLater()).default).toBe('late');
    globalThis.leftover = process.env.LEFTOVER = 'x';
    delete process.env.PATH;
    globalThis.fetch = function other() {};
    jest.spyOn(counter, 'next');
    jest.useFakeTimers();
    if (use === 1) throw new Error('the first file fails');
  });`;

let log: string;
let results: readonly { readonly message: string; readonly assertionResults: readonly unknown[] }[];

beforeAll(async () => {
  const project = createTempDirectory();
  const write = (name: string, text: string) => writeFileSync(join(project, name), text);
  write('library.mjs', LIBRARY);
  write('late.mjs', `export default 'late';`);
  for (const name of ['a', 'b', 'c']) write(`${name}.test.ts`, testFile(name));
  const config = {
    rootDir: project,
    testEnvironment: join(root, 'tooling/jest/environment.mjs'),
    runtime: join(root, 'tooling/jest/sharing-runtime.mjs'),
    extensionsToTreatAsEsm: ['.ts'],
    transform: {},
  };
  const args = ['--json', '--runInBand', '--no-watchman', `--config=${JSON.stringify(config)}`];
  const runner = [process.execPath, '--experimental-vm-modules'];
  const jest = new Program(join(root, 'node_modules/jest/bin/jest.js'), args, { cwd: project, runner });
  await jest.exit;
  results = JSON.parse(jest.stdout).testResults;
  log = readFileSync(join(project, 'log'), 'utf8');
});

test('files share a library, but not their hooks and clean-ups', () => {
  expect(log.trim().split('\n')).toEqual([1, 2, 3].flatMap((use) => ['hook', `use ${use}`, 'cleanup']));
});

test('a file sees neither the tests, nor the failure, nor the changes of an earlier one', () => {
  expect(results.map(({ assertionResults }) => assertionResults.length)).toEqual([1, 1, 1]);
  expect(results.map(({ message }) => message).filter(Boolean)).toEqual([
    expect.stringContaining('the first file fails'),
  ]);
});
