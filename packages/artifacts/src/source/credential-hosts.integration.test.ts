import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { artifactSettings } from '@steppe/config';
import { createTempDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DownloadRequest } from '../download/download-request.js';
import { download } from '../program/download.js';
import { exampleRequest } from '../testing/example-request.js';
import { startServer } from '../testing/example-server.js';
import { CredentialHosts } from './credential-hosts.js';

let home: string;
let received: string;

const target = await startServer(({ headers }, response) => {
  received +=
    JSON.stringify(headers) + Buffer.from(headers.authorization?.slice('Basic '.length) ?? '', 'base64').toString();
  response.writeHead(401, { 'www-authenticate': 'Basic realm="a"' }).end();
});
/** Leads to the target, by redirects and by the submodule of a repository. `.netrc` tells hosts apart only by name. */
const detour = (
  await startServer(({ url = '' }, response) => {
    const path = join(home, url.split('?')[0] ?? '');
    if (!url.startsWith('/.git/')) response.writeHead(302, { location: `${target.url}${url}` }).end();
    else if (existsSync(path)) response.end(readFileSync(path));
    else response.writeHead(404).end();
  })
).url.replace('127.0.0.1', 'localhost');

beforeEach(() => {
  home = createTempDirectory();
  for (const name of ['tmp', '.aws']) mkdirSync(join(home, name));
  jest.replaceProperty(process, 'env', {
    PATH: process.env['PATH'],
    HOME: home,
    NETRC: join(home, '.netrc'),
    GIT_CONFIG_NOSYSTEM: '1',
  });
});
afterEach(() => {
  jest.restoreAllMocks();
});

async function sendsCredentials(
  source: string,
  credentialHosts: readonly string[],
  changes: Partial<DownloadRequest> = {},
): Promise<boolean> {
  received = '';
  await expect(download(exampleRequest(home, { source, credentialHosts, ...changes }))).rejects.toThrow(
    /401|302|Authentication failed|prompts disabled/,
  );
  return received.includes('of-node');
}

const AWS = '[default]\naws_access_key_id = of-node\naws_secret_access_key = b\naws_session_token = of-node';
const NETRC = 'default login a password of-node\n';
const HEADER = '[http]\nextraHeader = X-Token: of-node';

describe.each([
  ['AWS keys for an object', 's3', 'b/key', '.aws/credentials', AWS],
  ['AWS keys for a listing', 's3', 'b/key/', '.aws/credentials', AWS],
  ['the default of .netrc', 'http', 'file', '.netrc', NETRC],
  ['the default of .netrc in git', 'git', 'r', '.netrc', NETRC],
  ['a machine of .netrc, over plain HTTP', 'http', 'file', '.netrc', NETRC.replace('default', 'machine 127.0.0.1')],
  ['a header of git', 'git', 'r', '.gitconfig', HEADER],
  [
    'a credential helper',
    'git',
    'r',
    '.gitconfig',
    '[credential]\nhelper = "!echo username=a; echo \\"password=of-node\\"; :"',
  ],
])('%s', (_name, kind, path, file, text) => {
  const source = `${kind}::${target.url}/${path}`;
  beforeEach(() => writeFileSync(join(home, file), text));

  test('only listed hosts get the credentials', async () => {
    expect(await sendsCredentials(source, ['*'])).toBe(true);
    expect(await sendsCredentials(source, [target.url])).toBe(true);
    expect(await sendsCredentials(source, [])).toBe(false);
  });

  test('a listed host does not lead them to another', async () => {
    expect(await sendsCredentials(`${kind}::${detour}/${path}`, [detour])).toBe(false);
    expect(await sendsCredentials(source, [target.url], { headers: { Host: 'other.test' } })).toBe(false);
    expect(await sendsCredentials(source, [target.url], { insecure: true })).toBe(false);
  });
});

test('the host of a submodule must be listed itself', async () => {
  writeFileSync(join(home, '.gitconfig'), '[include]\npath = included');
  writeFileSync(join(home, 'included'), HEADER);
  writeFileSync(join(home, '.gitmodules'), `[submodule "s"]\npath = s\nurl = ${target.url}/r`);
  const script = `git init -q; git add .gitmodules; git update-index --add --cacheinfo 160000,${'1'.repeat(40)},s
    git -c user.name=a -c user.email=a@b commit -qm x; git update-server-info`;
  execFileSync('sh', ['-ec', script], { cwd: home });
  expect(await sendsCredentials(`git::${detour}/.git`, [detour])).toBe(false);
  expect(await sendsCredentials(`git::${detour}/.git`, [target.url])).toBe(true);
});

test('git sends a machine of .netrc over plain HTTP only to a listed origin', async () => {
  writeFileSync(join(home, '.netrc'), NETRC.replace('default', 'machine 127.0.0.1'));
  expect(await sendsCredentials(`git::${target.url}/r`, [target.url])).toBe(true);
  expect(await sendsCredentials(`git::${target.url}/r`, [])).toBe(false);
});

test('by default, no host is listed, and a machine of .netrc needs HTTPS', () => {
  const hosts = new CredentialHosts(exampleRequest(home, { source: target.url }));
  const [secure, plain] = [new URL('https://a.test'), new URL('http://a.test')];
  expect([hosts.has(secure), hosts.mayLogIn(secure), hosts.mayLogIn(plain)]).toEqual([false, true, false]);
  expect(artifactSettings({}).credentialHosts).toEqual([]);
});

const rewrite = (url: string): string => `[url "${url.replace('//', '//a:of-node@')}"]\ninsteadOf = ${url}`;

test.each([
  ['git', '.gitconfig', HEADER.replace('http', `http "${target.url}"`), true],
  ['git', '.gitconfig', rewrite(target.url), true],
  ['git', '.gitconfig', rewrite(target.url.slice(0, -1)), false],
])('%s sends what %s binds to a host to that host only (%#)', async (kind, file, text, isSent) => {
  writeFileSync(join(home, file), text);
  expect(await sendsCredentials(`${kind}::${target.url}/r`, [])).toBe(isSent);
});

test.each(['', '?aws_profile=default'])('the error for an object%s names the setting', async (query) => {
  const request = exampleRequest(home, { source: `s3::${target.url}/b/key${query}`, credentialHosts: [] });
  await expect(download(request)).rejects.toThrow(`credential_hosts to list ${target.url}`);
});

test.each([
  ['A.test:443', 'https://a.test', true],
  ['a.test', 'http://a.test', false],
  ['a.test', 'https://a.test:8443', false],
  ['a.test', 'https://a.test.b.test', false],
  ['*.a.test', 'https://b.a.test', true],
  ['*.a.test', 'https://c.b.a.test', false],
  ['*.a.test', 'https://b-a.test', false],
  ['http://[::1]:9000', 'http://[::1]:9000', true],
])('%s lists %s: %s', (host, url, isListed) => {
  expect(new CredentialHosts({ credentialHosts: [host], insecure: false, headers: {} }).has(new URL(url))).toBe(
    isListed,
  );
});
