import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

const TOKEN = {
  AccessorID: 'accessor',
  SecretID: 'new-secret',
  Name: 'JWT-ci',
  Type: 'management',
  CreateTime: '2026-01-01T00:00:00Z',
};
const AUTH_URLS: Readonly<Record<string, string>> = {
  sso: 'https://provider.example/auth?state=st_1',
  odd: 'file:///page.html?state=st_1',
};
const EXPIRED = { status: 403, body: 'ACL token expired' };
const root = createTempDirectory();
let agent: ScriptedAgent;
beforeAll(async () => {
  agent = await startScriptedAgent({
    'GET /v1/acl/auth-methods': [
      { Name: 'ci', Type: 'JWT', Default: false },
      { Name: 'sso', Type: 'OIDC', Default: false },
      { Name: 'odd', Type: 'OIDC', Default: false },
    ],
    'PUT /v1/acl/login': TOKEN,
    'PUT /v1/acl/oidc/auth-url': ({ body }) => ({
      body: { AuthURL: AUTH_URLS[(body as { AuthMethodName: string }).AuthMethodName] },
    }),
    'PUT /v1/acl/oidc/complete-auth': TOKEN,
    'GET /v1/jobs': () => EXPIRED,
    'GET /v1/namespaces': () => EXPIRED,
  });
});
afterAll(async () => {
  await agent.stop();
});

const ANY_PORT = '-oidc-callback-addr=127.0.0.1:0';

test.each([
  [[], 'Must specify an auth method name, no default found\nChoose one with -method: ci (JWT), sso (OIDC), odd (OIDC)'],
  [['-method=none'], 'Error: method none not found in the state store. \n'],
  [['-method=ci'], 'You need to provide a login token.\n'],
  [['-method=ci', '-login-token=-'], 'You need to provide a login token.\n'],
  [['-method=ci', `-login-token=@${root}/none`], `Error reading ${root}/none`],
  [['-method=ci', '-type=JWT', '-paste'], 'deprecated and ignored\nWarning: -paste is ignored'],
  [['-method=sso', '-json', '-t=x'], 'Both json and template formatting are not allowed'],
  [['-method=sso', '-login-token=x'], '-login-token needs a JWT method, but sso has the type OIDC'],
  [['-method=sso', '-timeout=0'], '-timeout must be a positive duration'],
  [['-method=sso', '-oidc-callback-addr=4649'], '-oidc-callback-addr must be a host and a port'],
  [['-method=sso', '-paste'], 'Error performing login: the input ended without the address of this login'],
  [['-method=odd', ANY_PORT], 'Error performing login: the address of the provider is not an http or https URL'],
])('login %j fails, and opens no page', async (args, error) => {
  expect(await agent.run('login', args)).toEqual({ code: 1, out: '', error: expect.stringContaining(error) });
});

test('the JWT may come from standard input', async () => {
  const result = await agent.run('login', ['-method=ci', '-login-token=-', '-t={{.SecretID}}'], 'a.b.c\n');
  expect(result).toEqual({ code: 0, out: 'new-secret\n', error: '' });
  expect(agent.requests.at(-1)?.body).toEqual({ AuthMethodName: 'ci', LoginToken: 'a.b.c' });
});

test('a login that nobody completes times out', async () => {
  const { code, error } = await agent.run('login', ['-method=sso', ANY_PORT, '-timeout=50ms']);
  expect([code, error]).toEqual([1, expect.stringContaining('the login was not completed within 50ms')]);
});

test('-paste takes only the address with the state of this login', async () => {
  const callback = 'http://localhost:4649/oidc/callback';
  const input = `nonsense\n${callback}?state=st_2&code=foreign\n${callback}?state=st_1&code=own&iss=me\n`;
  const { code, pages } = await agent.run('login', ['-method=sso', '-paste'], input);
  expect([code, pages]).toEqual([0, undefined]);
  expect(agent.requests.at(-1)?.body).toMatchObject({ State: 'st_1', Code: 'own', Iss: 'me', RedirectURI: callback });
});

test('-save keeps the token of steppe init, but not those of earlier logins', async () => {
  const directory = join(root, 'steppe');
  const file = join(directory, 'connection.json');
  const before = JSON.stringify({ address: agent.address, token: 'bootstrap', tlsServerName: 'server.global.nomad' });
  mkdirSync(directory);
  writeFileSync(file, before);
  const save = (more = {}) =>
    agent.run('login', ['-method=ci', '-login-token=a.b.c', '-save'], '', {
      environment: { XDG_CONFIG_HOME: root, ...more },
    });

  const first = await save();
  expect(first.error).toContain(`The previous connection is now in ${directory}/connection.1.json;`);
  expect(first.out).toMatch(/^Secret ID += <saved>$/m);
  expect((await save({ NOMAD_TOKEN: 'old', NOMAD_REGION: 'eu' })).error).toMatch(
    /NOMAD_TOKEN takes.*\n.*need: -region/,
  );

  expect(readdirSync(directory).toSorted()).toEqual(['connection.1.json', 'connection.json']);
  expect(readFileSync(join(directory, 'connection.1.json'), 'utf8')).toBe(before);
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({
    token: 'new-secret',
    tlsServerName: 'server.global.nomad',
  });
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test('a token that cannot be saved is printed', async () => {
  const { code, out, error } = await agent.run('login', ['-method=ci', '-login-token=a.b.c', '-save']);
  expect([code, error]).toEqual([1, 'Error saving the token: HOME is not set.\n']);
  expect(out).toContain('new-secret');
});

test('an expired token leads to steppe login', async () => {
  const { error } = await agent.run('job status', ['-token=old']);
  expect(error).toContain('The token has expired. To get a token, run: steppe login -method=sso -save\n');
});
