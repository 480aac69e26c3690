import { expect, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { HttpListener } from './http-listener.js';

const CONNECTIONS = 400;

async function ask(socket: Socket) {
  socket.write('GET / HTTP/1.1\r\nHost: agent\r\n\r\n');
  return String(await once(socket, 'data'));
}

test('a burst on open connections is read in several turns of the event loop, and all of it is answered', async () => {
  let [busyMs, inTurn, mostInTurn] = [0, 0, 0];
  const listener = new HttpListener(
    { hosts: ['127.0.0.1'], port: 0, tls: undefined, maxConnectionsPerClient: 0, handshakeTimeoutMs: 0 },
    {
      handler: (_, response) => {
        busyMs += 1;
        if (inTurn === 0) setImmediate(() => (inTurn = 0));
        mostInTurn = Math.max(mostInTurn, (inTurn += 1));
        response.end('served');
      },
      onParseError: () => undefined,
      onStop: () => undefined,
      clock: Object.assign(new SimClock(), { monotonic: () => busyMs }),
      logger: silentLogger,
      metrics: noMetrics,
    },
  );
  await listener.start();
  const sockets: Socket[] = [];
  try {
    while (sockets.length < CONNECTIONS) {
      const socket = connect(listener.addresses[0]?.port ?? 0, '127.0.0.1');
      sockets.push(socket);
      await ask(socket);
    }
    for (const round of [1, 2]) {
      const served = (await Promise.all(sockets.map(ask))).filter((reply) => reply.endsWith('served'));
      expect({ round, served: served.length }).toEqual({ round, served: CONNECTIONS });
    }
    expect(mostInTurn).toBe(101);
  } finally {
    for (const socket of sockets) socket.destroy();
    await listener.stop();
  }
});
