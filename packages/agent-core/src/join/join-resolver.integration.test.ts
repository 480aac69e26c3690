import { expect, test } from '@jest/globals';
import type { JoinProvider } from '@steppe/extension';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { JoinResolver } from './join-resolver.js';

function setUp(script: string, providers: readonly JoinProvider[] = []) {
  const file = join(createTempDirectory(), 'find');
  writeFileSync(file, script);
  const deps = { clock: new SimClock(), logger: new RecordingLogger() };
  const resolver = new JoinResolver({ ...deps, providers, environment: { PATH: process.env['PATH'] } });
  const resolve = (...others: string[]) => resolver.resolve([`exec=sh ${file} --key=hunter22`, ...others], undefined);
  return { ...deps, file, resolve };
}

test('exec= takes IP addresses and host:port, in quotes and with any white space', async () => {
  const { resolve } = setUp(String.raw`printf '"127.0.0.2"\tfe80::1%%lo\r\n[::1]:5 localhost:6 127.0.0.2'`);
  expect(await resolve()).toEqual({ addresses: ['127.0.0.2', 'fe80::1%lo', '[::1]:5', 'localhost:6'], errors: [] });
});

test.each([
  ['echo ::1; echo bad key hunter22 >&2; exit 3', 'the program exited with status 3: bad key [redacted]'],
  ['true', 'found no addresses'],
  ['echo ::1 hunter22', 'result 2 is neither an IP address nor host:port'],
  ['yes ::1 | head -n 1001', 'found more than 1000 addresses'],
  ['yes', 'the program printed more than 1 MiB'],
])('the program `%s` fails only its own entry', async (script, error) => {
  expect(await setUp(script).resolve('a')).toEqual({ addresses: ['a'], errors: [`exec=sh <redacted>: ${error}`] });
});

test('a program that hangs is killed, and a provider that hangs is given up', async () => {
  const stuck = { name: 'stuck', discover: () => new Promise<never>(() => undefined) };
  const { resolve, clock, file } = setUp('echo $$ >$0.new; mv $0.new $0.pid; exec sleep 600', [stuck]);
  const result = resolve('provider=stuck');
  const pid = await eventually(() => Number(readFileSync(`${file}.pid`, 'utf8')));
  await clock.advance(30_000);
  expect((await result).errors).toEqual([expect.stringContaining('timed out'), expect.stringContaining('timed out')]);
  await eventually(() => expect(() => process.kill(pid, 0)).toThrow('ESRCH'));
});

test('a repeated failure is one warning, without the settings of a contributed provider', async () => {
  const acme: JoinProvider = { name: 'acme', discover: ({ pin }) => Promise.reject(new Error(`wrong: ${pin}`)) };
  const { resolve, logger } = setUp('echo ::1', [acme]);
  await resolve('provider=acme pin=hunter22');
  expect((await resolve('provider=acme pin=hunter22')).errors).toEqual([
    'provider=acme pin=<redacted>: wrong: [redacted]',
  ]);
  expect(logger.lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
  expect(JSON.stringify(logger.lines)).not.toContain('hunter22');
});

test('a slow entry does not hold up the others, and serves the next search', async () => {
  const replies: ((addresses: string[]) => void)[] = [];
  const slow: JoinProvider = { name: 'slow', discover: () => new Promise((resolve) => void replies.push(resolve)) };
  const clock = new SimClock();
  const resolver = new JoinResolver({ clock, logger: new RecordingLogger(), providers: [slow], environment: {} });
  const resolve = () => resolver.resolve(['provider=slow', 'a'], undefined);
  const first = resolve();
  await eventually(() => expect(replies).toHaveLength(1));
  await clock.advance(2_000);
  expect(await first).toEqual({ addresses: ['a'], errors: ['provider=slow: no answer yet'] });
  replies[0]?.(['::1']);
  expect(await resolve()).toEqual({ addresses: ['::1', 'a'], errors: [] });
});
