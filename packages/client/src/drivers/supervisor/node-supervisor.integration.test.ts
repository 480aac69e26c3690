import { beforeEach, expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { chmodSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { decodeSpan } from '../../files/log-times.js';
import { NodeSupervisor } from './node-supervisor.js';
import { PipeStore } from './pipe-store.js';
import type { SupervisedCommand } from './supervised-command.js';

const NOBODY = 65_534;

let directory: string;
beforeEach(() => {
  directory = createTempDirectory();
  chmodSync(directory, 0o755);
});

/** Runs a command to its end on a system with limited `env` and `chroot` tools. */
async function run(command: Partial<SupervisedCommand>) {
  const supervisor = new NodeSupervisor({
    clock: new SystemClock(),
    pipes: new PipeStore(directory),
    tools: { hasEnvTemplates: false, hasUserSwitch: false },
    onIdle: () => undefined,
  });
  const notes = join(directory, 'notes');
  mkdirSync(notes, { recursive: true });
  await supervisor.start({
    run: 'r1',
    command: '/usr/bin/env',
    args: [],
    folder: directory,
    env: {},
    notes,
    logs: { folder: join(directory, 'logs'), task: 'main', maxFiles: 1, maxBytes: 1_000, disabled: false },
    heartbeatMs: 0,
    ...command,
  });
  const exit = await supervisor.exit(notes, 'r1');
  return { exit, output: readFileSync(join(directory, 'logs', 'main.stdout.0'), 'utf8') };
}

test('passes variables and arguments and returns the exit code without special system tools', async () => {
  const script = 'env; echo "<$1>"; exit 9';
  const { exit, output } = await run({
    command: '/bin/sh',
    args: ['-c', script, 'sh', 'a  b'],
    env: { PLAIN: '1 2', 'a.b': '3 4' },
  });
  expect(exit).toMatchObject({ exitCode: 9, signal: 0 });
  expect(output.split('\n')).toEqual(expect.arrayContaining(['PLAIN=1 2', '<a  b>']));
});

test('starts a program whose path looks like a variable', async () => {
  symlinkSync('/bin/echo', join(directory, 'a=b'));
  expect((await run({ command: join(directory, 'a=b'), args: ['here'] })).output).toBe('here\n');
});

test('records when the output has arrived', async () => {
  const begunAt = Math.floor(Date.now() / 1_000);
  await run({ command: '/bin/echo', args: ['now'] });
  const span = decodeSpan(readFileSync(join(directory, 'notes', 'main.stdout.0.times')));
  expect([span.start, span.end, span.second >= begunAt]).toEqual([0, 4, true]);
});

const testAsRoot = skipUnless(test, process.getuid?.() === 0, 'needs root');

testAsRoot('starts a command as another user without special system tools', async () => {
  const user = { uid: NOBODY, gid: NOBODY, groups: [NOBODY] };
  const { output } = await run({ command: '/bin/sh', args: ['-c', 'id -u; id -G'], user });
  expect(output).toBe(`${NOBODY}\n${NOBODY}\n`);
});
