import { afterEach, expect, jest, test } from '@jest/globals';
import { MockServer } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { httpGet } from './http-get.js';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url));
const tls = { cert: readFileSync(fixture('server-global')), key: readFileSync(fixture('server-global-key')) };
afterEach(() => void jest.restoreAllMocks());

async function get(url: string, variables: object = {}): Promise<string> {
  jest.replaceProperty(process, 'env', { SSL_CERT_FILE: fixture('ca'), ...variables });
  const secrets = { headers: { 'Private-Token': 'secret' }, credentials: () => 'me:secret' };
  return text(await httpGet({ url: new URL(url), insecure: false, ...secrets }));
}

test('no header or login follows a redirect from HTTPS to HTTP', async () => {
  const plain = await MockServer.start(({ headers }, response) => response.end(Object.keys(headers).join()));
  const secure = await MockServer.start((_, response) => response.writeHead(302, { Location: plain.url }).end(), {
    tls,
  });
  expect(await get(plain.url)).toMatch(/private-token.*authorization/);
  expect(await get(secure.url)).not.toMatch(/private-token|authorization/);
});

test('through a proxy, a certificate must name the IP address of the source', async () => {
  const site = await MockServer.start((_, response) => response.end('content'), { tls });
  const proxy = await MockServer.start();
  proxy.raw.on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(site.port, '127.0.0.1'), socket, () => undefined);
  });
  const variables = { HTTPS_PROXY: proxy.url };
  expect(await get('https://server.global.nomad', variables)).toBe('content');
  // Connections to this address stay on the machine, but it does not count as loopback.
  await expect(get(`https://0.0.0.0:${site.port}`, variables)).rejects.toThrow('does not match');
});

test('a source on loopback is fetched without the proxy', async () => {
  const site = await MockServer.start((_, response) => response.end('content'));
  const proxy = await MockServer.start((_, response) => response.end('from the proxy'));
  expect(await get(site.url, { HTTP_PROXY: proxy.url })).toBe('content');
});
