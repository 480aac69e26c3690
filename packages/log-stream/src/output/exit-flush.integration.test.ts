import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const ESBUILD = fileURLToPath(new URL('../../../../node_modules/.bin/esbuild', import.meta.url));
const PROGRAM = fileURLToPath(new URL('../testing/exiting-program.ts', import.meta.url));
let bundle: string;

beforeAll(() => {
  bundle = join(createTempDirectory(), 'program.mjs');
  const options = ['--bundle', '--format=esm', '--platform=node', '--conditions=@steppe/source', '--log-level=error'];
  execFileSync(ESBUILD, [PROGRAM, ...options, `--outfile=${bundle}`]);
});

const start = (...args: string[]) =>
  spawn(process.execPath, [bundle, ...args], { stdio: ['pipe', 'pipe', 'pipe', 'pipe'] });

test.each([
  ['stdout', 'exit', 'main'],
  ['stderr', 'throw', 'main'],
  ['stderr', 'exit', 'worker'],
  ['stderr', 'exit', 'captured'],
  ['stream', 'exit', 'main'],
  ['file', 'exit', 'main'],
])('%s gets each line once and in order, after %s in the %s thread', async (kind, end, thread) => {
  const path = join(createTempDirectory(), 'log');
  const child = start(kind, end, thread, path);
  await once(child.stdio[3] as Readable, 'data');
  const piped = await text(kind === 'stdout' || thread === 'captured' ? child.stdout : child.stderr);
  const lines = (piped || readFileSync(path, 'utf8')).split('\n').filter((line) => line.startsWith('{'));
  const records = lines.map((line) => JSON.parse(line) as Record<string, string>);
  expect(records.map((record) => record['@message'])).toEqual([
    ...Array.from({ length: 3_000 }, (_, n) => `${n}`),
    'last',
  ]);
  expect(records[0]?.['text']?.length).toBe(200_000);
  expect(piped.includes('Error: the cause')).toBe(end === 'throw');
});

test.each(['main', 'worker'])('a program survives the reader of a log in the %s thread', async (thread) => {
  const child = start('stderr', 'exit', thread);
  child.stderr.destroy();
  expect(await once(child, 'exit')).toEqual([7, null]);
});
