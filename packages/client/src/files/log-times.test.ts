import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { appendFileSync, mkdirSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { recordsDirectory } from '../alloc-fs/records.js';
import { RotatingFile } from '../drivers/supervisor/rotating-file.js';
import { AllocFiles } from './alloc-files.js';
import type { LogQuery } from './log-reader.js';

let root: string;
let logs: string;
let records: string;
beforeEach(() => {
  root = join(createTempDirectory(), 'a1');
  logs = join(root, 'alloc', 'logs');
  records = recordsDirectory(join(root, 'web'));
  mkdirSync(logs, { recursive: true });
});

/** Writes as one run of the task does. */
function write(chunks: readonly (readonly [text: string, second?: number])[], maxBytes = 1_000): void {
  const file = new RotatingFile({ folder: logs, name: 'web.stdout', maxFiles: 2, maxBytes, timesFolder: records });
  for (const [text, second] of chunks) file.write(Buffer.from(text), second && second * 1_000);
  file.close();
}

async function read(query: Partial<LogQuery> = {}): Promise<string> {
  const files = new AllocFiles(root, { tasks: ['web'] }, { clock: new SimClock() });
  const parts: string[] = [];
  for await (const { data, timeMs } of files.logs({ task: 'web', type: 'stdout', timestamps: true, ...query }))
    parts.push(`${data.toString()}@${timeMs === undefined ? '?' : timeMs / 1_000}`);
  return parts.join(' ');
}

test('tells the second of each byte, from any offset and across runs, but only on request', async () => {
  write([
    ['a', 1],
    ['b', 1.9],
    ['cd', 2],
  ]);
  write([
    ['e', 2],
    ['f', 7],
  ]);
  expect(await read()).toBe('ab@1 cd@2 e@2 f@7');
  expect(await read({ offset: 3 })).toBe('d@2 e@2 f@7');
  expect(await read({ timestamps: false })).toBe('abcdef@?');
  expect(readdirSync(logs)).toEqual(['web.stdout.0']);
});

test('gives no time to the output of other writers, such as an earlier release', async () => {
  const append = (text: string): void => appendFileSync(join(logs, 'web.stdout.0'), text);
  append('old');
  expect(await read()).toBe('old@?');
  write([['a', 1]]);
  append('x');
  write([['b', 1], ['late']]);
  expect(await read()).toBe('old@? a@1 x@? b@1 late@?');
});

test.each([
  ['truncated', () => truncateSync(join(logs, 'web.stdout.0'))],
  ['deleted', () => rmSync(join(logs, 'web.stdout.0'))],
])('forgets the times of a log that was %s', async (_, remove) => {
  write([
    ['a', 1],
    ['b', 2],
  ]);
  remove();
  write([['c'], ['d', 3]]);
  expect(await read()).toBe('c@? d@3');
});

test('rotates the times with the logs', async () => {
  write(
    [
      ['aaaabb', 1],
      ['bbcc', 2],
    ],
    4,
  );
  expect(await read()).toBe('bb@1 bb@2 cc@2');
  expect(readdirSync(records)).toEqual(['web.stdout.1.times', 'web.stdout.2.times']);
});

test('keeps the newest times when there are too many', async () => {
  write(Array.from({ length: 500 }, (_, at) => ['x', at + 1]));
  expect(await read()).toMatch(/^x{448}@\? x@449 (x@\d+ ){50}x@500$/);
  expect(statSync(join(records, 'web.stdout.0.times')).size).toBeLessThan(1_000);
});

test('writes and reads the output if its times cannot be kept', async () => {
  mkdirSync(join(records, '..'), { recursive: true });
  writeFileSync(records, '');
  write([['a', 1]]);
  expect(await read()).toBe('a@?');
});
