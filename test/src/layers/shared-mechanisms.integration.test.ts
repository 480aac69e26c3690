import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const BANNED = [
  ['AbortSignal.any([a, b]);', 'withDeadline'],
  ['clock.setTimer(1, () => late.abort());', 'withDeadline'],
  ['sleep(100 * 2 ** attempt);', 'retry'],
  ["import { rename as move } from 'node:fs/promises';", 'replaceFile'],
  ["import https from 'node:https';", 'httpRequest'],
  ["import { request } from 'http';", 'httpRequest'],
  ['fetch(url);', 'httpRequest'],
  ["import { execFile } from 'node:child_process';", 'captureProgram'],
  ["import { lookup } from 'node:dns/promises';", 'lookUpHost'],
  ['class A { start() { clock.setTicker(1, () => void this.check()); } }', 'Duty'],
  ['class A implements Startable { async run() { while (!signal.aborted) await work(); } }', 'Duty'],
  ["use(errorMessage(error).includes('gone'));", 'the code'],
  ['use(/disk/.test(result.message));', 'the code'],
  ['cache.delete(cache.keys().next().value);', 'LRUCache'],
  ['class A { run() { this.last = this.last.then(work); } }', 'SerialQueue'],
  ['Promise.all(Array.from({ length: 4 }, work));', 'mapLimit'],
  ['use(JSON.parse(text) as Reply);', 'decodeJson'],
  ['use(Object(JSON.parse(text)) as Reply);', 'decodeJson'],
  ['const reply: Reply = JSON.parse(text);', 'decodeJson'],
  ['formatGoDuration(msToNanoseconds(1));', 'formatDurationMs'],
] as const;
const fileFor = (source: string) => `packages/new/src/${BANNED.findIndex(([each]) => each === source)}.ts`;

const directory = createTempDirectory();
let lines: string[];
beforeAll(() => {
  const files = {
    ...Object.fromEntries(BANNED.map(([source]) => [fileFor(source), source])),
    'packages/new/src/a.test.ts': 'fetch(url);',
    'packages/api/src/fetch-transport.ts': 'fetch(url);',
    'packages/api/src/retry.ts': 'run();',
  };
  for (const [file, source] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), source);
  }
  const args = ['--config', join(root, '.oxlintrc.json'), '--format', 'unix', 'packages'];
  lines = spawnSync(join(root, 'node_modules/.bin/oxlint'), args, { cwd: directory, encoding: 'utf8' }).stdout.split(
    '\n',
  );
});

const problemsIn = (file: string) => lines.filter((line) => line.includes(`${file}:`) && line.includes('steppe('));

test.each(BANNED)('the linter refuses %j, and names %s', (source, replacement) => {
  expect(problemsIn(fileFor(source))).toEqual([expect.stringContaining(`Use ${replacement}`)]);
});

test('tests and listed exceptions pass, and an unneeded exception does not', () => {
  expect([...problemsIn('a.test.ts'), ...problemsIn('fetch-transport.ts')]).toEqual([]);
  expect(problemsIn('retry.ts')).toContainEqual(expect.stringMatching(/Remove this file.*backoff/));
});

test('every exception names a file that exists', () => {
  const exceptions = JSON.parse(readFileSync(join(root, 'tooling/mechanism-exceptions.json'), 'utf8')) as Record<
    string,
    object
  >;
  expect(
    Object.values(exceptions)
      .flatMap(Object.keys)
      .filter((file) => !existsSync(join(root, file))),
  ).toEqual([]);
});
