import { afterEach, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { fetchDocument } from './provider-request.js';

const original = { ...process.env };
afterEach(() => {
  process.env = { ...original };
});

/** Fetches from a server that never finishes its answer, and resolves when the connection is closed. */
async function stalled(urlOf: (address: string) => string, answer: string) {
  const clock = new SimClock();
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(urlOf(`127.0.0.1:${(server.address() as AddressInfo).port}`));
  const link = { cas: [], clock, signal: new AbortController().signal };
  const result = fetchDocument(url, link, () => 'ok').catch(errorMessage);
  const [socket] = (await once(server, 'connection')) as [Socket];
  const closed = new Promise((resolve) => socket.on('error', () => undefined).on('close', resolve));
  const [request] = (await once(socket, 'data')) as [Buffer];
  await new Promise((resolve) => socket.resume().write(answer, resolve));
  await clock.advance(10_000);
  await closed;
  server.close();
  return { request: request.toString(), error: await result };
}

test.each(['', 'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{'])('the answer %j times out', async (answer) => {
  const { error } = await stalled((address) => `http://user:hidden@${address}/keys?key=hidden`, answer);
  expect(error).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/keys: no complete response within 10 s$/);
});

test('HTTPS_PROXY is used, within the same time limit', async () => {
  const { request, error } = await stalled((address) => {
    process.env = { HTTPS_PROXY: `http://${address}` };
    return 'https://provider.invalid/keys';
  }, '');
  expect(request).toMatch(/^CONNECT provider\.invalid:443 /);
  expect(error).toContain('no complete response within 10 s');
});
