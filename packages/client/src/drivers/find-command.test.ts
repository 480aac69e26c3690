import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findCommand } from './find-command.js';

let directory: string;
beforeEach(() => {
  directory = createTempDirectory();
  for (const path of ['task/local/bin', 'own', 'machine']) mkdirSync(join(directory, path), { recursive: true });
  for (const file of [
    'task/local/run',
    'task/run',
    'task/local/bin/run',
    'own/run',
    'own/tool',
    'machine/tool',
    'machine/go',
    'own/ls',
  ]) {
    writeFileSync(join(directory, file), '');
  }
  writeFileSync(join(directory, 'machine/ls'), '', { mode: 0o755 });
});

test.each([
  ['run', 'task/local/run'],
  ['local/run', 'task/local/run'],
  ['bin/run', 'task/local/bin/run'],
  ['/bin/run', 'task/local/bin/run'],
  ['/local/run', 'task/local/run'],
  ['ls', 'machine/ls'],
  ['tool', 'own/tool'],
  ['go', 'machine/go'],
])('resolves %s to %s', async (command, file) => {
  const task = { taskFolder: join(directory, 'task'), env: { PATH: `relative:${join(directory, 'own')}` } };
  expect(await findCommand(command, task, join(directory, 'machine'))).toBe(join(directory, file));
});

test.each(['/bin/sh', 'bin', 'none', 'machine/tool'])('leaves %s unchanged', async (command) => {
  expect(await findCommand(command, { taskFolder: join(directory, 'task'), env: {} }, directory)).toBe(command);
});
