import { afterEach, expect, test } from '@jest/globals';
import { isAlive } from '@steppe/runtime/internal';
import { createTempDirectory } from '@steppe/testing';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { runCli } from '../dispatch/main-command.js';
import { startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

let agent: ScriptedAgent | undefined;
afterEach(() => agent?.stop());

test('a second interrupt kills a command that survives SIGTERM, and only then is the lock released', async () => {
  const directory = createTempDirectory();
  const [started, terminated] = [join(directory, 'started'), join(directory, 'terminated')];
  const lineIn = async (file: string): Promise<string> => {
    while (!existsSync(file) || !readFileSync(file, 'utf8').endsWith('\n')) await pause(10);
    return readFileSync(file, 'utf8');
  };
  let pid = 0;
  const aliveAtRelease: boolean[] = [];
  agent = await startScriptedAgent({
    'PUT /v1/var/a': ({ query }) => {
      if (query['lock-release'] !== undefined) aliveAtRelease.push(isAlive(pid));
      return { body: { Lock: { ID: 'x', TTL: '10m' } } };
    },
  });
  let interrupt: (() => void) | undefined;
  const script = `trap 'echo > ${terminated}' TERM; echo $$ > ${started}; while :; do sleep 1 & wait; done`;
  const errors: unknown[] = [];
  const code = runCli(['var', 'lock', `-address=${agent.address}`, 'a', script], {
    writeOut: () => undefined,
    writeError: (text) => void errors.push(text),
    written: () => Promise.resolve(),
    isTerminal: false,
    isInputTerminal: false,
    input: () => Readable.from([]),
    openPage: () => Promise.reject(new Error('no browser')),
    runAgentCommand: () => Promise.reject(new Error('no agent')),
    environment: { PATH: process.env['PATH'] },
    onInterrupt: (callback) => {
      interrupt = callback;
      return () => undefined;
    },
  });
  pid = Number(await lineIn(started));
  interrupt?.();
  await lineIn(terminated);
  interrupt?.();
  expect(await code).toBe(137);
  expect(errors).toEqual([
    'Sending SIGTERM to the command; press Ctrl-C again to kill it\n',
    'Sending SIGKILL to the command\n',
  ]);
  expect(aliveAtRelease).toEqual([false]);
});

test('-early-return says that the command did not run, and exits with 0', async () => {
  agent = await startScriptedAgent({ 'PUT /v1/var/a': () => ({ status: 409, body: {} }) });
  expect(await agent.run('var lock', ['-early-return', 'a', 'exit 3'])).toEqual({
    code: 0,
    out: '',
    error: 'The lock is already held; the command did not run\n',
  });
});

test.each([
  ['-max-retry=-1', '-max-retry must not be negative, got -1'],
  ['-backoff=-1s', '-backoff must be positive, got -1s'],
  ['-backoff=0s', '-backoff must be positive, got 0s'],
])('refuses %s before any request', async (flag, message) => {
  agent = await startScriptedAgent({});
  const { code, error } = await agent.run('var lock', [flag, 'a', 'true']);
  expect([code, error, agent.seen()]).toEqual([1, expect.stringContaining(message), []]);
});
