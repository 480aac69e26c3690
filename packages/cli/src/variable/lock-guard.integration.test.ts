import { expect, test } from '@jest/globals';
import { isAlive } from '@steppe/runtime/internal';
import { createTempDirectory } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { GuardedCommand } from './lock-guard.js';
import { guardScript, machineMonotonic } from './lock-guard-program.js';

const directory = createTempDirectory();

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
  await until(() => command.pid !== undefined);
  const [guard = 0, child = 0] = readFileSync(file, 'utf8').split(' ').map(Number);
  return { command, guard, childEnds: () => until(() => !isAlive(child)) };
}

test('kills the whole process group at its deadline', async () => {
  const { command, childEnds } = await stubborn('deadline', 'wait');
  command.send({ kind: 'extend', deadlines: PAST });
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
  expect(await command.exit).toMatchObject({ error: 'the guard process of the command exited' });
  await childEnds();
});

test('kills the group if the guard dies and no command line reacts', async () => {
  const file = join(directory, 'both');
  const guard = spawn(process.execPath, ['-e', guardScript()], { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
  const command = shell(`trap '' TERM; sleep 600 & echo $$ $! > ${file}; wait`);
  guard.send({ kind: 'start', command, deadlines: future() });
  await once(guard, 'message');
  await until(() => existsSync(file) && readFileSync(file, 'utf8').endsWith('\n'));
  const pids = readFileSync(file, 'utf8').split(' ').map(Number);
  expect(pids.map(isAlive)).toEqual([true, true]);
  guard.kill('SIGKILL');
  await until(() => !pids.some(isAlive));
});

test('kills on request a group that is already being terminated', async () => {
  const { command, childEnds } = await stubborn('kill', 'wait');
  command.send({ kind: 'extend', deadlines: { ...future(), killAtMs: machineMonotonic() + 1_200_000 } });
  command.send({ kind: 'end' });
  command.send({ kind: 'kill' });
  expect(await command.exit).toEqual({ code: null, signal: 'SIGKILL', isExpired: false });
  await childEnds();
});

test('starts nothing after the deadline, and reports a missing program', async () => {
  const file = join(directory, 'late');
  expect(await new GuardedCommand(shell(`touch ${file}`), PAST).exit).toEqual({ isExpired: true });
  expect(existsSync(file)).toBe(false);
  const missing = new GuardedCommand({ program: join(directory, 'missing'), args: [], env: {} }, future());
  expect((await missing.exit).error).toContain('ENOENT');
});
