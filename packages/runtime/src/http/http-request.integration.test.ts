import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { getEventListeners, once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { SimClock } from '../simulation/sim-clock.js';
import { httpRequest, openHttpRequest, readBody } from './http-request.js';

const clock = new SimClock();
const limits = { clock, timeoutMs: 1_000, maxBytes: 10 };
let server: Server;
let url: URL;
beforeEach(async () => {
  server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});
afterEach(() => server.close().closeAllConnections());

const nextResponse = async () => ((await once(server, 'request')) as [IncomingMessage, ServerResponse])[1];

test('sends a body with any method, and leaves no listener on the signal', async () => {
  server.on('request', (request, response) => request.pipe(response.writeHead(201, { 'x-method': request.method })));
  const { signal } = new AbortController();
  const reply = await httpRequest({ url, method: 'DELETE', body: 'ééééé' }, { ...limits, signals: [signal] });
  expect([reply.status, reply.headers['x-method'], reply.body.toString()]).toEqual([201, 'DELETE', 'ééééé']);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('closes the connection at the deadline', async () => {
  const failure = httpRequest({ url }, limits).catch(String);
  await Promise.all([once(await nextResponse(), 'close'), clock.advance(1_000)]);
  expect(await failure).toBe('TimeoutError: timed out after 1000 ms');
});

test('an abort fails a body of unknown length, instead of completing it', async () => {
  server.on('request', ({ socket }) => socket.write('HTTP/1.0 200 OK\r\n\r\npart'));
  const controller = new AbortController();
  const body = readBody(await openHttpRequest({ url, signal: controller.signal }), 10);
  controller.abort(new Error('stopped'));
  await expect(body).rejects.toThrow('stopped');
});

test('closes the connection when a body exceeds the limit', async () => {
  const failure = httpRequest({ url }, limits).catch(String);
  const response = await nextResponse();
  response.write('x'.repeat(11));
  await once(response, 'close');
  expect(await failure).toBe('Error: the response is larger than 10 bytes');
});

test('can truncate a body instead', async () => {
  const chunks = Readable.from(['a', 'bc', 'd', 'efgh'].map((part) => Buffer.from(part)));
  expect((await readBody(chunks, 6, { truncate: true })).toString()).toBe('abcdef');
});

test('fails with the error of a streamed upload', async () => {
  async function* body() {
    yield Buffer.from('part');
    throw new Error('unreadable');
  }
  await expect(httpRequest({ url, method: 'PUT', body: body() }, limits)).rejects.toThrow('unreadable');
});

test('hands over an upgraded connection only if it has asked for one', async () => {
  for (const event of ['upgrade', 'request']) {
    server.on(event, ({ socket }: IncomingMessage) =>
      socket.end('HTTP/1.1 101 Upgraded\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\nearly'),
    );
  }
  const { socket } = await openHttpRequest({ url, headers: { connection: 'Upgrade', upgrade: 'tcp' } });
  expect(await text(socket)).toBe('early');
  await expect(openHttpRequest({ url })).rejects.toThrow('the connection was closed without a response');
});
