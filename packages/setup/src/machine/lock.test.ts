import { expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory } from '@steppe/testing';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withLock } from './lock.js';
import { startOf } from './processes.js';

const directory = createTempDirectory();
const lock = (path: string): Promise<void> => withLock(path, new SystemClock(), () => Promise.resolve());

test('the lock leaves nothing behind, not even the claim of a process that has ended', async () => {
  writeFileSync(join(directory, '.setup-99999999-1.lock'), '');
  await lock(directory);
  await lock(join(directory, 'a', 'b'));
  expect(readdirSync(directory)).toEqual([]);
});

test('a running process keeps others out', async () => {
  writeFileSync(join(directory, `.setup-${process.ppid}-${startOf(process.ppid)}.lock`), '');
  await expect(lock(directory)).rejects.toThrow(`Process ${process.ppid} is setting up`);
});
