import { expect, test } from '@jest/globals';
import { createTempDirectory, MockServer, skipUnless } from '@steppe/testing';
import { readBody } from '@steppe/runtime/http/internal';
import { chownSync } from 'node:fs';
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
