import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, OidcProvider, Program } from '@steppe/testing';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { finished, steppePath } from '../kit/programs.js';

const ANY_PORT = '-oidc-callback-addr=127.0.0.1:0';
const root = createTempDirectory();
const programs: Program[] = [];
let agent: BuiltAgent;
let provider: OidcProvider;

beforeAll(async () => {
  [agent, provider] = await Promise.all([startBuiltAgent('-acl-enabled'), OidcProvider.start()]);
  let secret = '';
  const put = async (path: string, body: object): Promise<unknown> => {
    const request = { method: 'PUT', headers: { 'X-Nomad-Token': secret }, body: JSON.stringify(body) };
    const response = await fetch(`${agent.url}/v1/acl/${path}`, request);
    if (!response.ok) throw new Error(await response.text());
    return response.text().then((text): unknown => JSON.parse(text || '{}'));
  };
  secret = ((await put('bootstrap', {})) as { SecretID: string }).SecretID;
  const common = { TokenLocality: 'local', MaxTokenTTL: '1h' };
  const oidc = provider.methodConfig('http://localhost:4649/oidc/callback', 'http://127.0.0.1:4649/oidc/callback');
  const jwt = { OIDCDiscoveryURL: provider.issuer, BoundAudiences: ['steppe'] };
  await put('auth-method', { ...common, Name: 'sso', Type: 'OIDC', Default: true, Config: oidc });
  await put('auth-method', { ...common, Name: 'ci', Type: 'JWT', Config: jwt });
  await put('binding-rule', { AuthMethod: 'sso', Selector: '"admins" in list.groups', BindType: 'management' });
  await put('binding-rule', { AuthMethod: 'ci', BindType: 'management' });
  for (const opener of ['xdg-open', 'open'])
    writeFileSync(join(root, opener), '#!/bin/sh\nprintf %s "$1" > "$XDG_CONFIG_HOME/opened"\n', { mode: 0o755 });
});

afterAll(async () => {
  for (const program of programs) program.kill('SIGKILL');
  agent.program.kill('SIGINT');
  await Promise.all([agent.program.exit, provider.stop()]);
});

/** A user with a directory of their own, whose browser only notes the address. */
function newUser(variables: Readonly<Record<string, string>> = {}) {
  const home = createTempDirectory(root);
  const run = (...args: readonly string[]): Program => {
    const environment = {
      PATH: root,
      XDG_CONFIG_HOME: home,
      NOMAD_ADDR: undefined,
      NOMAD_TOKEN: undefined,
      ...variables,
    };
    const program = new Program(steppePath, args, { environment });
    programs.push(program);
    return program;
  };
  const opened = (): Promise<URL> => eventually(() => new URL(readFileSync(join(home, 'opened'), 'utf8')));
  return { home, run, opened, login: (...flags: readonly string[]) => run('login', `-address=${agent.url}`, ...flags) };
}

const callbackOf = (authUrl: URL): string => authUrl.searchParams.get('redirect_uri') ?? '';

test.concurrent('OIDC: ignores unrelated requests, and saves the token for later commands', async () => {
  const user = newUser();
  const login = user.login(ANY_PORT, '-save');
  const authUrl = await user.opened();
  await login.waitFor(authUrl.href);
  const callback = callbackOf(authUrl);
  const unrelated = [new URL('/favicon.ico', callback), `${callback}?state=st_other&code=x`, `${callback}?error=x`];
  expect(await Promise.all(unrelated.map(async (url) => (await fetch(url)).status))).toEqual([404, 400, 400]);

  const page = await fetch((await provider.logIn(authUrl.href)).url);
  expect(await page.text()).toContain('You are logged in');
  expect(await login.exit).toBe(0);
  expect(login.stdout).toMatch(/^Successfully logged in via OIDC and sso\n\nAccessor ID += /);
  expect(await finished(user.run('acl', 'token', 'self'))).toEqual({
    code: 0,
    text: expect.stringContaining('OIDC-sso'),
  });
});

test.concurrent('OIDC: shows the error of the provider as text', async () => {
  const user = newUser();
  const login = user.login(ANY_PORT);
  const authUrl = await user.opened();
  const state = authUrl.searchParams.get('state') ?? '';
  const query = new URLSearchParams({ state, error: 'access_denied', error_description: '<b>no</b>\n\u001b[2J' });
  expect(await (await fetch(`${callbackOf(authUrl)}?${query.toString()}`)).text()).toContain('&lt;b&gt;no');
  expect(await login.exit).toBe(1);
  expect(login.stderr).toContain('login: the provider refused the login: access_denied: <b>no</b>\\n\\u001b[2J\n');
});

test.concurrent('OIDC: the browser and the terminal show a refusal of the server', async () => {
  const user = newUser();
  const login = user.login(ANY_PORT);
  const page = await fetch((await provider.logIn((await user.opened()).href, 'bob')).url);
  expect(await page.text()).toContain('no role or policy bindings matched');
  expect(await finished(login)).toEqual({ code: 1, text: expect.stringContaining('400 (no role or policy bindings') });
});

test.concurrent('OIDC: waits without a browser, until Ctrl-C', async () => {
  const login = newUser({ PATH: join(root, 'none') }).login(ANY_PORT);
  await login.waitFor('No browser could be started');
  login.kill('SIGINT');
  expect(await finished(login)).toEqual({ code: 1, text: expect.stringContaining('login: interrupted') });
});

test.concurrent('OIDC: uses a second port if the default one is taken, as on a server', async () => {
  const tunnel = createServer();
  // A port that something else has taken serves as well.
  await once(tunnel.listen(4649, '127.0.0.1'), 'listening').catch(() => undefined);
  try {
    const user = newUser();
    const login = user.login('-json');
    const authUrl = await user.opened();
    expect(callbackOf(authUrl)).toBe('http://localhost:4650/oidc/callback');
    const another = await finished(newUser().login());
    expect(another).toEqual({
      code: 1,
      text: expect.stringContaining('localhost:4649 is in use. Choose another port'),
    });
    await fetch((await provider.logIn(authUrl.href)).url);
    expect(await login.exit).toBe(0);
    expect(JSON.parse(login.stdout)).toMatchObject({ Name: 'OIDC-sso', Type: 'management' });
  } finally {
    tunnel.close();
  }
});

test.concurrent('JWT: reads a file, and works with a token that is no longer valid', async () => {
  const user = newUser({ NOMAD_TOKEN: '00000000-0000-4000-8000-000000000000' });
  const iat = Math.floor(Date.now() / 1_000);
  const file = join(user.home, 'jwt');
  writeFileSync(file, `${await provider.sign({ iss: provider.issuer, aud: 'steppe', iat, exp: iat + 600 })}\n`);
  const [denied, login] = await Promise.all([
    finished(user.run('job', 'status', `-address=${agent.url}`)),
    finished(user.login('-method=ci', `-login-token=@${file}`, '-t={{.Name}}')),
  ]);
  expect(denied.text).toContain('To get a token, run: steppe login -save');
  expect(login).toEqual({ code: 0, text: 'JWT-ci\n' });
});
