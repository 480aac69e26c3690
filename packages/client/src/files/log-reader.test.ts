import { expect, test } from '@jest/globals';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { appendFileSync, readdirSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { LogReader } from './log-reader.js';

test.each([1, 2, 3, 4])('skips nothing if the log is rotated right after listing %i of its directory', async (last) => {
  const directory = createTempDirectory();
  const append = (number: number, text: string) => appendFileSync(join(directory, `web.stdout.${number}`), text);
  append(0, 'a');
  let listings = 0;
  const numbers = async () => {
    const found = readdirSync(directory).map((_, number) => number);
    listings += 1;
    if (listings === last) for (const [number, text] of ['b', 'c'].entries()) append(number, text);
    return found;
  };
  const files = { numbers, open: (name: string) => open(join(directory, name)) };
  const reader = new LogReader(files, { clock: new SimClock(), directory });
  let read = '';
  for await (const { data } of reader.frames({ task: 'web', type: 'stdout' })) read += data.toString();
  expect(['a', 'ab', 'abc']).toContain(read);
});

test('ends with the file that was the newest at its start, although the task writes on', async () => {
  const directory = createTempDirectory();
  const numbers = async () => readdirSync(directory).map((_, number) => number);
  const rotate = async () => appendFileSync(join(directory, `web.stdout.${(await numbers()).length}`), 'a');
  await rotate();
  await rotate();
  const files = { numbers, open: (name: string) => open(join(directory, name)) };
  const reader = new LogReader(files, { clock: new SimClock(), directory: '' });
  const read = [];
  for await (const { file } of reader.frames({ task: 'web', type: 'stdout' })) {
    if (read.push(file) < 10) await rotate();
  }
  expect(read).toEqual(['web.stdout.0', 'web.stdout.1']);
});
