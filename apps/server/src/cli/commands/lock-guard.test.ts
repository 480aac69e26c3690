import { afterAll, expect, test } from '@jest/globals';
import { isAlive } from '@steppe/runtime';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { GuardedCommand } from './lock-guard.js';
import { machineMonotonic } from './lock-guard-program.js';

const directory = mkdtempSync(join(tmpdir(), 'steppe-guard-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const PAST = { termAtMs: 0, killAtMs: 0 };
const future = () => ({ termAtMs: machineMonotonic() + 600_000, killAtMs: machineMonotonic() + 600_100 });
const shell = (script: string) => ({ program: '/bin/sh', args: ['-c', script], env: { PATH: process.env['PATH'] } });

async function until(isMet: () => boolean): Promise<void> {
  while (!isMet()) await pause(10);
}

/** Starts a shell with a child, both of which ignore SIGTERM. */
async function stubborn(name: string, last: string) {
  const file = join(directory, name);
  const command = new GuardedCommand(shell(`trap '' TERM; sleep 600 & echo $PPID $! > ${file}; ${last}`), future());
  await until(() => existsSync(file) && readFileSync(file, 'utf8').endsWith('\n'));
  const [guard = 0, child = 0] = readFileSync(file, 'utf8').split(' ').map(Number);
  return { command, guard, childEnds: () => until(() => !isAlive(child)) };
}

test('kills the whole process group at its deadline', async () => {
  const { command, childEnds } = await stubborn('deadline', 'wait');
  command.order({ kind: 'extend', deadlines: PAST });
  expect(await command.exit).toEqual({ code: null, signal: 'SIGKILL', isExpired: true });
  await childEnds();
});

test('ends what a command leaves behind', async () => {
  const { command, childEnds } = await stubborn('left', 'exit 3');
  expect(await command.exit).toEqual({ code: 3, signal: null, isExpired: false });
  await childEnds();
});

test('kills the group if the guard dies', async () => {
  const { command, guard, childEnds } = await stubborn('guard', 'wait');
  process.kill(guard, 'SIGKILL');
  expect(await command.exit).toMatchObject({ error: 'the process that guards the command has ended' });
  await childEnds();
});

test('starts nothing after the deadline, and reports a missing program', async () => {
  const file = join(directory, 'late');
  expect(await new GuardedCommand(shell(`touch ${file}`), PAST).exit).toEqual({ isExpired: true });
  expect(existsSync(file)).toBe(false);
  const missing = new GuardedCommand({ program: join(directory, 'missing'), args: [], env: {} }, future());
  expect((await missing.exit).error).toContain('ENOENT');
});
