import { expect, test } from '@jest/globals';
import { createTempDirectory, MockServer, serveNodeMirror, writeFiles, writeNodeMirror } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { appendFileSync, existsSync, readdirSync, readFileSync, truncateSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import type { Progress } from '../progress.js';
import { fetchNodeArchive, resolveNodeVersion } from './node-archive.js';

const X64 = 'linux-x64';
const mirror = writeNodeMirror([
  { version: '25.1.0', platforms: [X64] },
  { version: '24.10.0', lts: 'Krypton', platforms: [X64] },
  { version: '24.9.0', lts: 'Krypton', platforms: [X64, 'linux-arm64'] },
  { version: '22.3.0', lts: 'Jod', platforms: [X64] },
]);
const archiveOf = (version: string) => join(mirror, `v${version}/node-v${version}-${X64}.tar.gz`);

function using(source: string, variables = {}) {
  const events: Progress[] = [];
  const environment = { STEPPE_NODE_MIRROR: source, XDG_CACHE_HOME: createTempDirectory(), ...variables };
  return { environment, events, report: (event: Progress) => void events.push(event) };
}

test.each([
  ['v22.1.0\n', '22.1.0'],
  ['24', '24.10.0'],
  ['v24.9', '24.9.0'],
  ['>=22', '24.10.0'],
  ['>24', '25.1.0'],
  ['node', '25.1.0'],
  ['lts/*', '24.10.0'],
  ['lts/Jod', '22.3.0'],
  ['lts/-1', '22.3.0'],
])('%j is %s', async (wanted, version) => {
  expect(await resolveNodeVersion(wanted, [X64], using(mirror))).toBe(version);
});

test('a version must exist for every platform', async () => {
  expect(await resolveNodeVersion('24', [X64, 'linux-arm64'], using(mirror))).toBe('24.9.0');
  await expect(resolveNodeVersion('22', ['linux-arm64'], using(mirror))).rejects.toThrow('No Node.js 22 for');
  await expect(resolveNodeVersion('newest', [X64], using(mirror))).rejects.toThrow('is not a version');
  await expect(fetchNodeArchive('22.3.0', '../x', using(mirror))).rejects.toThrow('There is no archive');
});

test('the cache is repaired from the mirror, and suffices without it', async () => {
  const server = await serveNodeMirror(mirror);
  const redirecting = await MockServer.start(({ url = '' }, response) => {
    response.writeHead(302, { location: server.url + url.replace('/dist', '') }).end();
  });
  const options = using(`${redirecting.url.replace('//', '//me:secret@')}/dist`);
  const archive = await fetchNodeArchive(await resolveNodeVersion('~24.9', [X64], options), X64, options);
  expect(options.events.at(-1)).toMatchObject({ type: 'download', state: 'received', share: 1 });
  appendFileSync(archive.path, 'damage');
  await fetchNodeArchive('24.9.0', X64, options);
  expect(readFileSync(archive.path)).toEqual(readFileSync(archiveOf('24.9.0')));
  await redirecting.close();
  expect(await fetchNodeArchive(await resolveNodeVersion('lts/*', [X64], options), X64, options)).toEqual(archive);
  expect(JSON.stringify(options.events)).not.toContain('secret');
});

test('a proxy is used, and one file can be the mirror', async () => {
  const proxied = using('http://mirror.test', { HTTP_PROXY: (await serveNodeMirror(mirror)).url });
  for (const options of [proxied, using(archiveOf('22.3.0'))]) {
    const archive = await fetchNodeArchive(await resolveNodeVersion('22', [X64], options), X64, options);
    expect(archive.directory).toBe('node-v22.3.0-linux-x64');
  }
});

test('an archive has a size limit, and an abandoned partial file goes', async () => {
  const own = writeNodeMirror([{ version: '24.1.0', platforms: [X64, 'linux-arm64'] }]);
  const options = using(own);
  const { path } = await fetchNodeArchive('24.1.0', X64, options);
  const [old, fresh] = [`${path}.${randomUUID()}`, `${path}.${randomUUID()}`];
  for (const each of [old, fresh, path]) appendFileSync(each, 'part');
  utimesSync(old, 0, 0);
  await fetchNodeArchive('24.1.0', X64, options);
  expect([old, fresh].map((each) => existsSync(each))).toEqual([false, true]);
  truncateSync(join(own, 'v24.1.0/node-v24.1.0-linux-arm64.tar.gz'), 2 ** 28 + 1);
  await expect(fetchNodeArchive('24.1.0', 'linux-arm64', options)).rejects.toThrow('larger than 256 MiB');
});

test('a changed or aborted download leaves no file', async () => {
  appendFileSync(archiveOf('25.1.0'), 'change');
  const options = using((await serveNodeMirror(mirror)).url);
  await expect(fetchNodeArchive('25.1.0', X64, options)).rejects.toThrow('its checksum is not');
  const controller = new AbortController();
  const aborting = { ...options, signal: controller.signal, report: () => controller.abort(new Error('enough')) };
  await expect(fetchNodeArchive('22.3.0', X64, aborting)).rejects.toThrow(/^enough$/);
  expect(readdirSync(options.environment.XDG_CACHE_HOME, { recursive: true }).join()).not.toContain('.tar.gz');
});

test('mirrors do not share a cache, and that of Steppe precedes that of nvm', async () => {
  const [first, second] = [using(mirror), writeNodeMirror([{ version: '22.1.0', platforms: [X64] }])];
  await fetchNodeArchive('22.3.0', X64, first);
  const other = using(second, { XDG_CACHE_HOME: first.environment.XDG_CACHE_HOME, NVM_NODEJS_ORG_MIRROR: mirror });
  await expect(fetchNodeArchive('22.3.0', X64, other)).rejects.toThrow('The mirror may not have');
});

test.each([
  ['https://', 'is not a valid URL'],
  [join(mirror, 'node.tar.xz'), 'must have a name such as'],
  [writeFiles(createTempDirectory(), { 'v22.3.0/SHASUMS256.txt': '' }), 'does not list node-v22.3.0'],
])('an unfit mirror is refused (%#)', async (source, text) => {
  await expect(fetchNodeArchive('22.3.0', X64, using(source))).rejects.toThrow(text);
});
