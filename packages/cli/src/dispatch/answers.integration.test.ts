import { expect, test } from '@jest/globals';
import { MockServer } from '@steppe/testing';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer as createTcpServer, type AddressInfo } from 'node:net';
import { runInMemory } from '../testing/scripted-agent.js';

const NO_AGENT = 'the server at this address is not a Nomad-compatible agent';
const PAGE = '<!DOCTYPE html><html><body>Welcome!</body></html>';

const answering =
  (status: number, body: string, headers: Readonly<Record<string, string>> = {}): RequestListener =>
  (_, response) =>
    response.writeHead(status, headers).end(body);

/** Error text that `steppe job status` prints for a server. */
async function errorFrom({ port }: { readonly port: number }, scheme: 'http' | 'https' = 'http'): Promise<string> {
  const { code, error } = await runInMemory(['job', 'status', `-address=${scheme}://127.0.0.1:${port}`]);
  expect(code).toBe(1);
  return error.replace('Error querying jobs: ', '').replace(/^Get "\S+": /, '');
}

test.each([
  [
    404,
    PAGE,
    { 'content-type': 'text/html; charset=utf-8' },
    `Unexpected response code: 404 (a web page: ${NO_AGENT})`,
  ],
  [502, `\n${PAGE}`, {}, `Unexpected response code: 502 (a web page: ${NO_AGENT})`],
  [302, '', { location: '/login' }, `Unexpected response code: 302 (redirect to /login: ${NO_AGENT})`],
  [200, PAGE, {}, `the response is not JSON: ${NO_AGENT}`],
  [500, 'No cluster leader', {}, 'Unexpected response code: 500 (No cluster leader)'],
  [
    400,
    'Client sent an HTTP request to an HTTPS server.\n',
    {},
    'Unexpected response code: 400 (the agent uses HTTPS, not HTTP: the address must begin with https://)',
  ],
])('explains a response with status %i and body %j', async (status, body, headers, told) => {
  expect(await errorFrom(await MockServer.start(answering(status, body, headers as Record<string, string>)))).toBe(
    `${told}\n`,
  );
});

test('distinguishes an agent without TLS from an invalid certificate', async () => {
  expect(await errorFrom(await MockServer.start(answering(200, '[]')), 'https')).toBe(
    'the agent uses HTTP, not HTTPS: the address must begin with http://\n',
  );
});

test('suggests HTTPS when the server closes the connection', async () => {
  expect(await errorFrom(await MockServer.start(undefined, { tls: {} }))).toBe(
    'the connection was closed without a response; the agent may require HTTPS\n',
  );
});

test('reports a server that does not speak HTTP', async () => {
  const server = createTcpServer((socket) => {
    socket.on('error', () => undefined).resume();
    socket.end('SSH-2.0-Server\r\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const error = await errorFrom(server.address() as AddressInfo).finally(() => server.close());
  expect(error).toBe(`the response is not HTTP: ${NO_AGENT}\n`);
});
