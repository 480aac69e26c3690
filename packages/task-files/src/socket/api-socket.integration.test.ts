import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, eventually } from '@steppe/testing';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ApiSocket } from './api-socket.js';
import { SocketShares } from './socket-shares.js';

const GET = 'GET / HTTP/1.1\r\nHost: api\r\n\r\n';
const limited = (perJob: number) => new SocketShares({ perJob, busy: 100, guaranteed: 0, perNode: 100 });

let directory = '';
let socket: ApiSocket | undefined;
beforeEach(() => {
  directory = createTempDirectory();
});
afterEach(() => {
  socket?.close();
});

test('pipelined requests count towards the share of their job, until their connection closes', async () => {
  const [connections, requests] = [limited(2), limited(3)];
  let blocked = 0;
  socket = await ApiSocket.open(directory, {
    api: { handle: () => void (blocked += 1) },
    takeConnection: () => connections.take('job'),
    takeRequest: () => requests.take('job'),
  });
  const open = () => connect(join(directory, 'api.sock')).on('error', () => undefined);
  const greedy = open();
  greedy.write(GET.repeat(10));
  await eventually(() => expect(blocked).toBe(3));
  const second = open();
  await once(second, 'connect');
  expect(await text(open())).toBe('');
  second.write(GET);
  expect(await text(second)).toMatch(/^HTTP\/1.1 429 .*too many open requests/s);

  greedy.destroy();
  await eventually(() => expect(requests.take('job')).toBeDefined());
  expect([1, 2, 3].map(() => requests.take('job') !== undefined)).toEqual([true, true, false]);
});

test('on a busy node, only jobs that hold little get more', () => {
  const shares = new SocketShares({ perJob: 4, busy: 5, guaranteed: 1, perNode: 7 });
  const taken = Array.from('aaaaabbccde').filter((job) => shares.take(job) !== undefined);
  expect(taken.join('')).toBe('aaaabcd');
});

test.each([
  [100, 16],
  [1, 1],
])('with a share of %i requests, a connection that pipelines too many is closed', async (share, expected) => {
  const requests = limited(share);
  let [handled, connections] = [0, 0];
  socket = await ApiSocket.open(directory, {
    api: { handle: () => void (handled += 1) },
    takeConnection: () => {
      connections += 1;
      return () => void (connections -= 1);
    },
    takeRequest: () => requests.take('job'),
  });
  const client = connect(join(directory, 'api.sock')).on('error', () => undefined);
  client.resume().write(GET.repeat(100));
  await new Promise((resolve) => client.once('close', resolve));
  expect(handled).toBe(expected);
  await eventually(() => expect(connections).toBe(0));
  expect(Array.from({ length: share }, () => requests.take('job'))).not.toContain(undefined);
});
