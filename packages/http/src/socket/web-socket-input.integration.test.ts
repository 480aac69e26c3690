import { afterEach, expect, test } from '@jest/globals';
import { eventually, SimClock } from '@steppe/testing';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { WebSocket, WebSocketServer } from 'ws';
import { WebSocketInput } from './web-socket-input.js';

const MESSAGE = Buffer.alloc(512 * 1_024);
const COUNT = 16;
let server: WebSocketServer;
afterEach(() => {
  for (const each of server.clients) each.terminate();
  server.close();
});

async function flood() {
  server = new WebSocketServer({ host: '127.0.0.1', port: 0, autoPong: false });
  await once(server, 'listening');
  const sender = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [connected] = await Promise.all([once(server, 'connection'), once(sender, 'open')]);
  const [client, { socket }] = connected as [WebSocket, IncomingMessage];
  const input = new WebSocketInput(client, socket, new SimClock());
  for (let n = 0; n < COUNT; n += 1) sender.send(MESSAGE);
  await eventually(() => expect(client.isPaused).toBe(true));
  return { sender, client, socket, input };
}

test('reads little from a caller that is refused, which still learns why', async () => {
  const { sender, client, socket, input } = await flood();
  expect(socket.bytesRead).toBeLessThan(MESSAGE.length);
  client.close(1_008, 'denied');
  input.end();
  expect((await once(sender, 'close')).map(String)).toEqual(['1008', 'denied']);
});

test('reads from an accepted caller only as fast as its messages are taken', async () => {
  const { sender, socket, input } = await flood();
  input.accept();
  await eventually(() => expect(input.messages.isFull).toBe(true));
  expect(socket.bytesRead).toBeLessThan(3 * MESSAGE.length);
  for (let n = 0; n < COUNT; n += 1) expect((await input.messages.next()).value).toHaveLength(MESSAGE.length + 1);
  sender.ping('alive');
  expect(String(await once(sender, 'pong'))).toBe('alive');
});
