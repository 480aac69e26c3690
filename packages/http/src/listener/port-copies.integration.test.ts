import { expect, test } from '@jest/globals';
import { eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { PortCopies } from './port-copies.js';

async function listen() {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const servers: Server[] = [];
  const acceptors = new Set<Server>();
  // Each connection takes 20 ms.
  let busyMs = 0;
  const create = (): Server => {
    const server = createServer((socket) => {
      busyMs += 20;
      acceptors.add(server);
      copies.noteAccepted();
      socket.end('served');
    });
    servers.push(server);
    return server;
  };
  const original = create().listen(0, '127.0.0.1');
  const busyClock = Object.assign(clock, { monotonic: () => busyMs });
  const copies: PortCopies = new PortCopies(original, { createServer: create, clock: busyClock, logger });
  await once(original, 'listening');
  const { port } = original.address() as AddressInfo;
  const call = async () => String(await connect(port, '127.0.0.1').toArray());
  const burst = () => Promise.all(Array.from({ length: 100 }, call));
  const listening = () => servers.filter((server) => server.listening).length;
  return { clock, logger, original, copies, acceptors, call, burst, listening };
}

test('a backlog is accepted on copies of the port, which are closed after a quiet minute', async () => {
  const { clock, logger, original, acceptors, call, burst, listening } = await listen();
  for (let count = 0; count < 20; count += 1) await call();
  expect(clock.pending).toBe(0);

  await burst();
  await eventually(() => expect(listening()).toBe(32));
  expect(new Set(await burst())).toEqual(new Set(['served']));
  expect(acceptors.size).toBeGreaterThan(16);

  await clock.advance(60_000);
  expect([listening(), await call(), logger.lines]).toEqual([1, 'served', []]);
  original.close();
});

test('the port becomes free if it is closed while it is being copied', async () => {
  const { clock, original, copies, call, burst, listening } = await listen();
  await burst();
  expect(clock.pending).toBe(1);
  original.close();
  await copies.close();
  await expect(call()).rejects.toThrow('ECONNREFUSED');
  expect([listening(), clock.pending]).toEqual([0, 0]);
});
