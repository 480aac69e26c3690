import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { eventually, MockServer } from '@steppe/testing';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { RequestListener } from 'node:http';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { constants, gzipSync } from 'node:zlib';
import { WebSocketServer } from 'ws';
import { ApiClient } from './index.js';
import { createClient } from './node/index.js';

let sockets: Socket[];
const record = (message: unknown): void => void sockets.push((message as { readonly socket: Socket }).socket);
beforeEach(() => {
  sockets = [];
  subscribe('net.client.socket', record);
});
afterEach(() => void unsubscribe('net.client.socket', record));

const holdsProcess = (): boolean =>
  sockets.some((socket) => (socket as { _handle?: { hasRef(): boolean } | null })._handle?.hasRef() === true);

const BODIES: readonly (readonly [string, RequestListener])[] = [
  ['an endless body', (_, response) => void response.write('{"a":1}')],
  [
    'a compressed one',
    (_, response) =>
      void response
        .writeHead(200, { 'Content-Encoding': 'gzip' })
        .write(gzipSync('{"a":1}', { finishFlush: constants.Z_SYNC_FLUSH })),
  ],
];

async function serve(answer: RequestListener) {
  const open = new Set<unknown>();
  const server = await MockServer.start((request, response) => {
    open.add(response.once('close', () => open.delete(response)));
    answer(request, response);
  });
  return { server, open, address: server.url, client: createClient({ address: server.url }, {}) };
}

describe.each(BODIES)('%s', (_, answer) => {
  test('keeps the process alive only while a read waits', async () => {
    const { client } = await serve(answer);
    const chunks = (await client.download('/v1/x')).body[Symbol.asyncIterator]();
    expect(holdsProcess()).toBe(false);
    await chunks.next();
    expect(holdsProcess()).toBe(false);
    const waiting = chunks.next();
    await eventually(() => expect(holdsProcess()).toBe(true));
    await chunks.return?.();
    expect((await waiting).done).toBe(true);
    await client.stream('/v1/event/stream').next();
    expect(holdsProcess()).toBe(false);
  });

  test.each([0, 1])('is closed by both transports when its reader gives up after %i reads', async (reads) => {
    const { client, address, open } = await serve(answer);
    for (const each of [client, new ApiClient({ address })]) {
      const chunks = (await each.download('/v1/x')).body[Symbol.asyncIterator]();
      if (reads > 0) await chunks.next();
      await chunks.return?.();
      await eventually(() => expect(open.size).toBe(0));
    }
  });
});

test('a complete body does not keep the process alive, and can still be read', async () => {
  const { client } = await serve((_, response) => void response.end('whole'));
  const { body } = await client.download('/v1/x');
  expect(holdsProcess()).toBe(false);
  expect(await text(body)).toBe('whole');
});

test('an upload keeps the process alive beyond the start of its response', async () => {
  const { client } = await serve((_, response) => response.flushHeaders());
  const body = new PassThrough();
  body.write('begun');
  await client.send('PUT', '/v1/x', { body });
  expect(holdsProcess()).toBe(true);
  body.end();
  await eventually(() => expect(holdsProcess()).toBe(false));
});

test('a WebSocket keeps the process alive only while a read waits, and ends with its signal', async () => {
  const { client, server } = await serve(() => undefined);
  new WebSocketServer({ server: server.raw }).on('connection', (peer) => peer.on('message', () => peer.send('{}')));
  const ending = new AbortController();
  const socket = await client.socket('/v1/client/allocation/{id}/exec', { id: 'a' } as never, {
    signal: ending.signal,
  });
  expect(holdsProcess()).toBe(false);
  const messages = socket.messages()[Symbol.asyncIterator]();
  const first = messages.next();
  expect(holdsProcess()).toBe(true);
  await socket.send({});
  await first;
  expect(holdsProcess()).toBe(false);
  ending.abort();
  await expect(messages.next()).rejects.toThrow('the connection to the agent was lost');
});
