import { expect, test } from '@jest/globals';
import { isAlive } from '@steppe/runtime/internal';
import { eventually, MockServer } from '@steppe/testing';
import { steppe } from '../kit/programs.js';

/** Grants every request, with a shorter TTL than servers allow. */
const server = await MockServer.start((_, reply) => reply.end(JSON.stringify({ Lock: { ID: 'x', TTL: '5s' } })));

test.concurrent.each(['SIGSTOP', 'SIGKILL'] as const)(
  '`var lock` ends a command that ignores SIGTERM, and its child, after the command line got %s',
  async (signal) => {
    const script = `trap '' TERM; sleep 600 & echo "$$ $! started"; wait`;
    const cli = steppe('var', 'lock', `-address=${server.url}`, '-shell=false', 'a', '/bin/sh', '-c', script);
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
