import { expect, jest, test } from '@jest/globals';
import { createTempDirectory, MockServer, skipUnless } from '@steppe/testing';
import { readBody } from '@steppe/runtime/http/internal';
import { chownSync, readFileSync } from 'node:fs';
import tls from 'node:tls';
import { download, downloadCache } from './download.js';

const read = (url: string) => readBody(download(new URL(url), { environment: {} }), 100);
const redirectTo = (location: string, status = 302, options = {}) =>
  MockServer.start((_, response) => response.writeHead(status, { location }).end(), options);

test('neither an error nor a circle of redirects is followed', async () => {
  const { url } = await MockServer.start((_, response) => response.end('content'));
  expect((await read((await redirectTo(url)).url)).toString()).toBe('content');
  await expect(read((await redirectTo(url, 404)).url)).rejects.toThrow('status 404');
  await expect(read((await redirectTo('/')).url)).rejects.toThrow('more than 10 times');
});

test('a redirect from HTTPS to HTTP is refused', async () => {
  const [cert, key] = ['server-global', 'server-global-key'].map((name) =>
    readFileSync(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url)),
  );
  // A download trusts only the CAs that the process has started with.
  const { connect } = tls;
  const trusting = (options: object) => connect({ ...options, rejectUnauthorized: false });
  jest.spyOn(tls, 'connect').mockImplementationOnce(trusting as typeof connect);
  const plain = await MockServer.start((_, response) => response.end('content'));
  await expect(read((await redirectTo(plain.url, 302, { tls: { cert, key } })).url)).rejects.toThrow('without TLS');
});

skipUnless(
  test,
  process.geteuid?.() === 0,
  'needs root',
)('root does not use the cache of another user', () => {
  const XDG_CACHE_HOME = createTempDirectory();
  expect(downloadCache('node', { XDG_CACHE_HOME })).toContain(XDG_CACHE_HOME);
  chownSync(XDG_CACHE_HOME, 65_534, 65_534);
  expect(downloadCache('node', { XDG_CACHE_HOME })).not.toContain(XDG_CACHE_HOME);
});
