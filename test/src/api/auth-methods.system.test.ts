import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { secretsOf } from '@steppe/domain/internal';
import { LoginTokens } from '@steppe/region/internal';
import { provide, Startable } from '@steppe/runtime/di';
import { createTempDirectory, eventually } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { ContainerModule } from 'inversify';
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { finished, steppe } from '../kit/programs.js';
import { secretOf, SPEC_TOKENS, startServerAgent, type TestAgent } from '../kit/test-agent.js';

const SECRET = 'open sesame';
const PEM_KEY = generateKeyPairSync('rsa', { modulusLength: 1_024 })
  .privateKey.export({ type: 'pkcs8', format: 'pem' })
  .toString();
const OIDC = {
  OIDCDiscoveryURL: 'https://idp.test',
  OIDCClientID: 'steppe',
  OIDCClientSecret: SECRET,
  OIDCClientAssertion: { KeySource: 'private_key', PrivateKey: { PemKey: PEM_KEY, KeyID: 'k' } },
  AllowedRedirectURIs: ['http://localhost:4649/oidc/callback'],
  ClaimMappings: { team: 'team' },
};
const METHOD = { Type: 'OIDC', TokenLocality: 'local', MaxTokenTTL: '10m', Config: OIDC };

const directory = createTempDirectory();
const auditPath = join(directory, 'audit.log');
const logins = new Map<string, LoginTokens>();
let north: TestAgent;
let south: TestAgent;

/** Reaches the service that the login routes use. */
const createLoginsModule = (region: string): ContainerModule =>
  new ContainerModule(({ bind }) => {
    provide(bind(Startable), { tokens: LoginTokens }, ({ tokens }) => ({
      name: 'test-logins',
      phase: 'work' as const,
      start: async () => void logins.set(region, tokens),
      stop: async () => undefined,
    }));
  });

const SERVER = { gossipProfile: 'local', enabled: true, bootstrapExpect: 1, authoritativeRegion: 'north' };

async function startOtherRegion(region: string, token: string): Promise<TestAgent> {
  const { Members } = (await send('GET', '/v1/agent/members')).json() as { Members: { Addr: string; Port: number }[] };
  const serverJoin = { retryJoin: Members.map(({ Addr, Port }) => `${Addr}:${Port}`) };
  const acl = { enabled: true, replicationToken: new Secret(secretOf(token)) };
  return startServerAgent({
    modules: [createLoginsModule(region)],
    settings: { region, server: { ...SERVER, serverJoin }, acl },
  });
}

beforeAll(async () => {
  north = await startServerAgent({
    tokens: SPEC_TOKENS,
    modules: [createLoginsModule('north')],
    settings: {
      region: 'north',
      server: SERVER,
      logLevel: 'TRACE',
      acl: { tokenMaxExpirationTtlMs: 7_200_000 },
      auditLog: { enabled: true, path: auditPath },
    },
  });
  south = await startOtherRegion('south', 'root');
  // The root key, which encrypts secrets, is created after the start.
  await eventually(async () => expect((await putMethod('base')).status).toBe(200));
});
afterAll(async () => {
  await Promise.all([north.stop(), south.stop()]);
});

const send = (method: string, path: string, body?: object, agent = north) =>
  agent.request(path, { method, token: secretOf('root'), ...(body && { body: JSON.stringify(body) }) });
const putMethod = (Name: string, changes: object = {}) =>
  send('PUT', '/v1/acl/auth-method', { ...METHOD, Name, ...changes });
const putRule = (changes: object) =>
  send('PUT', '/v1/acl/binding-rule', { AuthMethod: 'base', BindType: 'policy', BindName: 'agent-read', ...changes });
const idOf = (reply: { json(): unknown }): string => (reply.json() as { ID: string }).ID;

test('anybody can list methods, but only management tokens can read them', async () => {
  const list = (await north.request('/v1/acl/auth-methods', { token: 'unknown' })).json() as readonly object[];
  expect(Object.keys(list[0] ?? {})).toEqual(['CreateIndex', 'Default', 'Hash', 'ModifyIndex', 'Name', 'Type']);
  for (const path of ['auth-method/base', 'binding-rules', 'binding-rule/x']) {
    expect((await north.request(`/v1/acl/${path}`, { token: 'agent-write' })).status).toBe(403);
  }
  expect((await send('GET', '/v1/acl/auth-method/base')).json()).toMatchObject({
    MaxTokenTTL: '10m0s',
    TokenNameFormat: '${auth_method_type}-${auth_method_name}',
    Config: {
      OIDCClientSecret: 'redacted',
      OIDCClientAssertion: {
        Audience: ['https://idp.test'],
        KeyAlgorithm: 'RS256',
        PrivateKey: { PemKey: 'redacted' },
      },
      BoundAudiences: null,
      ClockSkewLeeway: '',
    },
  });
  const explained = await send('PUT', '/v1/acl/explain', { Method: 'PUT', Path: '/v1/acl/binding-rule' });
  expect(explained.json()).toMatchObject({ Allowed: false, Checks: [{ Check: 'Mgmt' }] });
});

test.each([
  ['GET', 'auth-method/none', 404, 'ACL auth-method not found'],
  ['DELETE', 'auth-method/none', 500, 'ACL auth method not found'],
  ['GET', 'auth-method/', 400, 'missing ACL auth-method name'],
  ['PUT', 'auth-method/base', 400, 'ACL auth-method name does not match request path'],
  ['PUT', 'auth-methods', 405, 'Invalid method'],
  ['GET', 'auth-method', 405, 'Invalid method'],
  ['GET', 'binding-rule/none', 404, 'ACL binding rule not found'],
  ['DELETE', 'binding-rule/none', 500, 'ACL binding rule not found'],
  ['GET', 'binding-rule/', 400, 'missing ACL binding rule ID'],
  ['PUT', 'binding-rule/a', 400, 'ACL binding rule ID does not match request path'],
])('%s %s is answered with %d', async (method, path, status, text) => {
  const body = method === 'PUT' ? { Name: 'other', ID: 'other' } : undefined;
  expect(await send(method, `/v1/acl/${path}`, body)).toMatchObject({ status, text });
});

test.each([
  [
    { Name: 'a b', TokenLocality: 'x', Type: 'jwt', Config: null, MaxTokenTTL: '3h' },
    "auth method 0 invalid: 5 errors occurred:\n\t* invalid name 'a b': a name has 1 to 128 letters, digits and dashes\n\t* invalid token locality 'x'\n" +
      "\t* invalid token type 'jwt'\n\t* invalid config: missing auth method Config\n" +
      "\t* invalid MaxTokenTTL value '3h0m0s' (should be between 1ms and 2h0m0s)\n\n",
  ],
  [{ MaxTokenTTL: 1_000 }, "invalid MaxTokenTTL value '1\u00b5s'"],
  [{ MaxTokenTTL: 'x' }, 'time: invalid duration "x"'],
  [{ Config: {} }, 'invalid config: 2 errors occurred:\n\t* missing OIDCDiscoveryURL\n\t* missing OIDCClientID'],
  [{ Type: 'JWT', Config: {} }, 'requires either OIDCDiscoveryURL, or JWKS URL, or JWTValidationPubKeys set'],
  [{ Config: { ClaimMappings: { a: 1 } } }, 'cannot unmarshal number into Go struct field'],
  [{ Config: { ...OIDC, JWKSCACert: 'x'.repeat(300_000) } }, 'invalid config: larger than 262144 bytes'],
])('invalid method %# is refused', async (changes, text) => {
  expect(await putMethod('new', changes)).toMatchObject({ status: 400, text: expect.stringContaining(text) });
});

test.each([
  [{ AuthMethod: '' }, 'binding rule 0 invalid: 1 error occurred:\n\t* auth method is missing\n\n'],
  [{ AuthMethod: 'none' }, 'ACL auth method none not found'],
  [{ BindType: '' }, 'bind type is missing'],
  [{ BindType: 'x' }, 'unsupported bind type: "x"'],
  [{ BindName: '' }, 'bind name is missing'],
  [{ BindType: 'management' }, 'bind name should be empty'],
  [{ Description: 'x'.repeat(257) }, 'description longer than 256'],
  [{ Selector: 'value.team ==' }, 'selector is invalid: 1:14 (13): expected a field or a value'],
  [{ Selector: 'value.team matches "("' }, 'invalid regular expression'],
  [{ Selector: '('.repeat(9_000) }, 'longer than 8192 characters'],
  [{ ID: 'x' }, 'cannot find binding rule x'],
])('invalid rule %# is refused', async (changes, text) => {
  expect(await putRule(changes)).toMatchObject({ status: 400, text: expect.stringContaining(text) });
});

test('only one method is the default, and a rule stays with its method', async () => {
  expect((await putMethod('first', { Default: true })).status).toBe(200);
  expect((await putMethod('second', { Default: true })).text).toBe('default method already exists: first');
  const ID = idOf(await putRule({}));
  expect((await send('PUT', `/v1/acl/binding-rule/${ID}`, { ID, AuthMethod: 'first' })).text).toBe(
    'cannot update auth method for binding rule, create a new rule instead',
  );
});

test('reads block until their object changes', async () => {
  const ID = idOf(await putRule({}));
  const waiting = await Promise.all(
    ['auth-methods', 'auth-method/base', 'binding-rules', `binding-rule/${ID}`].map(async (path) => {
      const index = Number((await send('GET', `/v1/acl/${path}`)).headers.get('x-nomad-index'));
      return { index, reply: send('GET', `/v1/acl/${path}?index=${index}`) };
    }),
  );
  await putMethod('base', { MaxTokenTTL: '11m' });
  await putRule({ ID, Description: 'changed' });
  for (const { index, reply } of waiting)
    expect(Number((await reply).headers.get('x-nomad-index'))).toBeGreaterThan(index);
});

test('the events of a binding rule can be selected by its auth method', async () => {
  const index = (await putMethod('watched')).headers.get('x-nomad-index');
  const headers = { 'X-Nomad-Token': secretOf('root') };
  const stream = await fetch(
    `${north.url}/v1/event/stream?topic=ACLBindingRule:watched&topic=ACLAuthMethod:watched&index=${index}`,
    { headers },
  );
  await putRule({});
  await send('DELETE', `/v1/acl/binding-rule/${idOf(await putRule({ AuthMethod: 'watched' }))}`);
  await send('DELETE', '/v1/acl/auth-method/watched');
  let events = '';
  for await (const chunk of stream.body ?? []) {
    events += Buffer.from(chunk as Uint8Array).toString();
    if (events.includes('ACLAuthMethodDeleted')) break;
  }
  expect(events.match(/(?<="FilterKeys":)[^,]+/g)).toEqual(['null', '["watched"]', '["watched"]', 'null']);
});

test('secrets are in no reply, event, log, audit record or snapshot, and survive a restore', async () => {
  const path = '/v1/event/stream?topic=ACLAuthMethod:kept&topic=ACLBindingRule';
  expect((await north.request(path, { token: 'agent-write' })).status).toBe(403);
  const headers = { 'X-Nomad-Token': secretOf('root') };
  const created = await putMethod('kept');
  const stream = await fetch(`${north.url}${path}&index=${created.headers.get('x-nomad-index')}`, { headers });
  const ID = idOf(await putRule({ AuthMethod: 'kept' }));
  const snapshot = Buffer.from(await (await fetch(`${north.url}/v1/operator/snapshot`, { headers })).arrayBuffer());
  await send('DELETE', `/v1/acl/binding-rule/${ID}`);
  await send('DELETE', '/v1/acl/auth-method/kept');
  let events = '';
  for await (const chunk of stream.body ?? []) {
    events += Buffer.from(chunk as Uint8Array).toString();
    if (events.includes('ACLAuthMethodDeleted')) break;
  }
  expect(
    events
      .match(/"Payload":\{"\w+"|ACL\w+(Upserted|Deleted)/g)
      ?.join(' ')
      .replaceAll(/"Payload":\{|"/g, ''),
  ).toBe(
    'AuthMethod ACLAuthMethodUpserted ACLBindingRule ACLBindingRuleUpserted ' +
      'ACLBindingRule ACLBindingRuleDeleted AuthMethod ACLAuthMethodDeleted',
  );
  await eventually(() => expect(readFileSync(auditPath, 'utf8')).toContain('/v1/acl/auth-method/kept'));
  const stored = gunzipSync(snapshot).toString('latin1');
  expect(stored).toContain('idp.test');
  for (const text of [
    created.text,
    events,
    north.log.join(''),
    south.log.join(''),
    readFileSync(auditPath, 'utf8'),
    stored,
  ]) {
    for (const secret of [SECRET, PEM_KEY.split('\n')[5] ?? '']) expect(text).not.toContain(secret);
  }
  expect((await north.request('/v1/operator/snapshot', { method: 'PUT', token: 'root', body: snapshot })).status).toBe(
    200,
  );
  expect(secretsOf(logins.get('north')!.method('kept')!.config)).toEqual({ clientSecret: SECRET, pemKey: PEM_KEY });
  expect((await send('GET', `/v1/acl/binding-rule/${ID}`)).status).toBe(200);
});

test('other regions get methods with their secrets, rules, and the global tokens of logins', async () => {
  const [here, there] = [logins.get('north')!, logins.get('south')!];
  await eventually(async () => {
    expect((await send('PUT', '/v1/acl/auth-method', { ...METHOD, Name: 'shared' }, south)).status).toBe(200);
  });
  const ID = idOf(await putRule({ AuthMethod: 'shared' }));
  await eventually(async () => {
    expect((await send('GET', `/v1/acl/binding-rule/${ID}`, undefined, south)).status).toBe(200);
    expect((await send('GET', '/v1/acl/policy/agent-read', undefined, south)).status).toBe(200);
  });
  expect(secretsOf(there.method('shared')!.config)).toEqual({ clientSecret: SECRET, pemKey: PEM_KEY });
  const statusOf = async (agent: TestAgent, secret: Secret): Promise<number> =>
    (await agent.request('/v1/agent/self', { token: secret.reveal() })).status;
  const { value: local } = await there.issue(there.method('shared')!, {});
  expect([await statusOf(south, local.secretId), await statusOf(north, local.secretId)]).toEqual([200, 403]);

  await putMethod('shared', { TokenLocality: 'global' });
  const { value: global } = await here.issue(here.method('shared')!, {});
  await eventually(async () => {
    expect([there.isGlobal('shared'), await statusOf(south, global.secretId)]).toEqual([true, 200]);
  });
  await send('DELETE', '/v1/acl/auth-method/shared', undefined, south);
  await eventually(() => expect(there.method('shared')).toBeUndefined());
  await eventually(async () => {
    expect([await statusOf(south, local.secretId), await statusOf(south, global.secretId)]).toEqual([403, 403]);
  });
});

test('a region whose replication token is no management token gets no methods', async () => {
  const west = await startOtherRegion('west', 'agent-write');
  try {
    await eventually(() => expect(west.log.join('')).toMatch(/replicate auth methods: error="Permission denied"/));
    expect(logins.get('west')?.method('base')).toBeUndefined();
  } finally {
    await west.stop();
  }
});

test('the command line writes, shows and deletes methods and rules', async () => {
  const run = async (words: string, ...args: readonly string[]): Promise<string> =>
    (await finished(steppe('acl', ...words.split(' '), `-address=${north.url}`, `-token=${secretOf('root')}`, ...args)))
      .text;
  const flags = ['-name=cli', '-type=oidc', '-token-locality=local', '-max-token-ttl=1h'];
  const broken = await run('auth-method create', ...flags, `-config={"OIDCClientSecret": ${SECRET}}`);
  expect(broken).toMatch(/^Unable to parse config: /);
  expect(broken).not.toMatch(/open|sesame/);
  expect(await run('auth-method create', ...flags, `-config=${JSON.stringify(OIDC)}`)).toMatch(
    /^Name += cli\nType += OIDC\n[^]+\nOIDC Client Secret += redacted\n[^]+\nClaim mappings += \{team: team\}\n/,
  );
  expect(await run('auth-method update', '-max-token-ttl=2h', 'cli')).toMatch(/^Max Token TTL += 2h0m0s$/m);
  const made = await run(
    'binding-rule create',
    '-auth-method=cli',
    '-bind-type=role',
    '-bind-name=r',
    '-selector=value.x == a',
  );
  expect(made).toContain('Warning: a test in the selector never matches: value.x is not mapped');
  const id = /^ID += (.+)$/m.exec(made)?.[1] ?? '';
  expect(await run('binding-rule update', '-description=d', id)).toMatch(/^Selector += "value.x == a"$/m);
  expect(await run('binding-rule update', '-no-merge', '-bind-type=role', id)).toContain(
    '-no-merge requires -selector',
  );
  expect(await run('binding-rule list')).toMatch(new RegExp(`^${id} +d +cli$`, 'm'));
  expect(await run('auth-method delete', 'cli')).toBe('ACL auth method cli successfully deleted\n');
  expect(await run('binding-rule delete', id)).toBe(`ACL binding rule ${id} successfully deleted\n`);
});
