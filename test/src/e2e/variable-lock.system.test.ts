import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { isAlive } from '@steppe/runtime';
import { eventually } from '@steppe/testing';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { steppe } from '../kit/programs.js';

/** Grants every request, with a shorter TTL than servers allow. */
const server = createServer((_, reply) => reply.end(JSON.stringify({ Lock: { ID: 'x', TTL: '5s' } })));
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => void server.close());

test.concurrent.each(['SIGSTOP', 'SIGKILL'] as const)(
  '`var lock` ends a command that ignores SIGTERM, and its child, after the command line got %s',
  async (signal) => {
    const address = await eventually(() => `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const script = `trap '' TERM; sleep 600 & echo "$$ $! started"; wait`;
    const cli = steppe('var', 'lock', `-address=${address}`, '-shell=false', 'a', '/bin/sh', '-c', script);
    try {
      await cli.waitFor('started');
      const pids = cli.stdout.split(' ').slice(0, 2).map(Number);
      expect(pids.map(isAlive)).toEqual([true, true]);
      cli.kill(signal);
      await eventually(() => expect(pids.map(isAlive)).toEqual([false, false]));
    } finally {
      cli.kill('SIGCONT');
    }
    expect(await cli.exit).toBe(signal === 'SIGSTOP' ? 137 : undefined);
    if (signal === 'SIGSTOP') expect(cli.stderr).toContain('the lock is lost');
  },
);
