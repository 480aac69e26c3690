import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { HOUR_MS, ObservedClock } from '../kit/observed-clock.js';
import { secretOf, SPEC_TOKENS, startDevAgent, startServerAgent, type TestAgent } from '../kit/test-agent.js';

const UNKNOWN_ID = '11111111-2222-3333-4444-555555555555';
const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;

const clock = new ObservedClock();
let agent: TestAgent;
beforeAll(async () => {
  agent = await startServerAgent({ clock, tokens: { ...SPEC_TOKENS, dev: 'namespace "dev" { policy = "read" }' } });
});
afterAll(() => agent.stop());

type Body = Readonly<Record<string, unknown>>;
const send = (method: string, path: string, token: string, body?: Body) =>
  agent.request(path, {
    method,
    ...(token === '' ? {} : { token }),
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
const get = (path: string, token = '') => send('GET', path, token);
const put = (path: string, body: Body | undefined, token = 'root') => send('PUT', path, token, body);
const del = (path: string, token = 'root') => send('DELETE', path, token);
const made = async (path: string, body: Body): Promise<Record<string, never>> => {
  const reply = await put(path, body);
  expect(reply).toMatchObject({ status: 200 });
  return reply.json();
};
const denied = { status: 403, text: 'Permission denied' };

describe('policies', () => {
  test('the ACL API is unavailable while ACLs are off', async () => {
    const open = await startServerAgent();
    for (const path of ['/v1/acl/policies', '/v1/acl/tokens', '/v1/acl/roles', '/v1/acl/token/x']) {
      expect(await open.request(path)).toMatchObject({ status: 400, text: 'ACL support disabled' });
    }
    expect((await open.request('/v1/acl/bootstrap', { method: 'PUT' })).text).toBe('ACL support disabled');
    expect((await open.request('/v1/acl/token/self')).json()).toMatchObject({ AccessorID: 'acls-disabled' });
    expect(await open.request('/v1/acl/policy/self', { token: 'x' })).toMatchObject(denied);
    await open.stop();
  });

  test('anonymous callers see the anonymous policy if it exists', async () => {
    expect((await get('/v1/acl/policies')).json()).toEqual([]);
    expect(await get('/v1/acl/policy/anonymous')).toMatchObject({ status: 404, text: 'ACL policy not found' });
    await put('/v1/acl/policy/anonymous', { Name: 'anonymous', Rules: 'node { policy = "read" }' });
    expect((await get('/v1/acl/policies')).json()).toMatchObject([{ Name: 'anonymous' }]);
    expect((await get('/v1/nodes')).status).toBe(200);
    await del('/v1/acl/policy/anonymous');
    expect(await get('/v1/nodes')).toMatchObject(denied);
  });

  test('only callers with a policy of that name learn that it was deleted', async () => {
    expect((await get('/v1/acl/policy/dev', 'dev')).json()).toMatchObject({
      Name: 'dev',
      Rules: 'namespace "dev" { policy = "read" }',
      RulesJSON: { Namespaces: [{ Name: 'dev', Policy: 'read' }], Agent: null },
    });
    expect(await get('/v1/acl/policy/dev', 'agent-read')).toMatchObject(denied);
    expect(await get('/v1/acl/policy/none', 'agent-read')).toMatchObject(denied);
    await del('/v1/acl/policy/dev');
    expect(await get('/v1/acl/policy/dev', 'dev')).toMatchObject({ status: 404, text: 'ACL policy not found' });
    await put('/v1/acl/policy/dev', { Name: 'dev', Rules: 'namespace "dev" { policy = "read" }' });
  });

  test('a caller sees its own policies', async () => {
    expect(await get('/v1/acl/policy/self')).toMatchObject(denied);
    expect((await get('/v1/acl/policy/self', 'dev')).json()).toMatchObject([{ Name: 'dev' }]);
    expect(await put('/v1/acl/policy/self', { Name: 'self' })).toMatchObject({ status: 405, text: 'Invalid method' });
    expect((await get('/v1/acl/policies', 'dev')).json()).toMatchObject([{ Name: 'dev' }]);
    expect((await get('/v1/acl/policies', 'root')).json()).toHaveLength(Object.keys(SPEC_TOKENS).length + 1);
    expect((await get('/v1/acl/policies?prefix=agent-', 'root')).json()).toMatchObject([
      { Name: 'agent-read' },
      { Name: 'agent-write' },
    ]);
  });

  test.each<[string, string, Body | undefined, number, string]>([
    ['other name', 'a', { Name: 'b' }, 400, 'ACL policy name does not match request path'],
    ['no body', 'a', undefined, 400, 'Request body is empty'],
    [
      'invalid rules',
      'a',
      { Name: 'a', Rules: 'invalid' },
      400,
      'policy 0 invalid: 1 error occurred:\n\t* failed to parse rules: ',
    ],
    [
      'rules in JSON that end within a list',
      'a',
      { Name: 'a', Rules: '{"operator":[{"policy":"write"}' },
      400,
      'unexpected token while parsing list: EOF',
    ],
    [
      'rules in JSON with a block in a list below its label',
      'a',
      { Name: 'a', Rules: '{"namespace":{"dev":[{"policy":"read"}]}}' },
      400,
      "Invalid namespace name ''",
    ],
    ['incomplete job ACL', 'a', { Name: 'a', JobACL: { JobID: 'j' } }, 400, 'namespace must be set to set job ID'],
    [
      'name',
      'a_b',
      { Name: 'a_b' },
      400,
      "policy 0 invalid: 1 error occurred:\n\t* invalid name 'a_b': a name has 1 to 128 letters, digits and dashes\n\n",
    ],
    ['description', 'a', { Name: 'a', Description: 'x'.repeat(257) }, 400, 'description longer than 256'],
    ['wrong type', 'a', { Name: 'a', Rules: 7 }, 400, 'Rules'],
  ])('%s: %s %j is %i', async (_, name, body, status, text) => {
    const reply = await put(`/v1/acl/policy/${name}`, body);
    expect(reply.status).toBe(status);
    expect(reply.text).toContain(text);
  });

  test('only management tokens may write; empty rules grant nothing; deleting a missing policy succeeds', async () => {
    expect(await put('/v1/acl/policy/a', { Name: 'a' }, 'dev')).toMatchObject(denied);
    expect(await put('/v1/acl/policy/empty', { Name: 'empty', Rules: '' })).toMatchObject({ status: 200, text: '' });
    expect((await get('/v1/acl/policy/empty', 'root')).json()).toMatchObject({ Rules: '' });
    expect(await del('/v1/acl/policy/empty')).toMatchObject({ status: 200, text: '' });
    expect(await del('/v1/acl/policy/empty')).toMatchObject({ status: 200, text: '' });
    expect(await get('/v1/acl/policy/', 'root')).toMatchObject({ status: 400, text: 'Missing Policy Name' });
  });

  test('a change takes effect with the next request', async () => {
    await put('/v1/acl/policy/agent-read', { Name: 'agent-read', Rules: 'agent { policy = "deny" }' });
    expect(await get('/v1/agent/self', 'agent-read')).toMatchObject(denied);
    await put('/v1/acl/policy/agent-read', { Name: 'agent-read', Rules: 'agent { policy = "read" }' });
    expect((await get('/v1/agent/self', 'agent-read')).status).toBe(200);
  });

  test('a blocking read waits for a change and returns its index', async () => {
    const before = await get('/v1/acl/policies', 'root');
    const index = Number(before.headers.get('x-nomad-index'));
    const waiting = get(`/v1/acl/policies?index=${index}&wait=30s`, 'root');
    await put('/v1/acl/policy/news', { Name: 'news' });
    const after = await waiting;
    expect(after.json()).toContainEqual(expect.objectContaining({ Name: 'news' }));
    expect(Number(after.headers.get('x-nomad-index'))).toBeGreaterThan(index);
    await del('/v1/acl/policy/news');
  });
});

describe('tokens', () => {
  test.each(['', 'unknown', 'abc', 'expired', 'dev'])('the token "%s" may not list tokens', async (token) => {
    expect(await get('/v1/acl/tokens', token)).toMatchObject(denied);
  });

  test('a caller sees its own token', async () => {
    expect(await get('/v1/acl/token/self', 'expired')).toMatchObject({ status: 500, text: 'ACL token expired' });
    expect((await get('/v1/acl/token/self')).json()).toEqual({
      AccessorID: 'anonymous',
      CreateIndex: 0,
      CreateTime: '0001-01-01T00:00:00Z',
      ExpirationTTL: '',
      ExpirationTime: null,
      Global: false,
      Hash: null,
      ModifyIndex: 0,
      Name: 'Anonymous Token',
      Policies: ['anonymous'],
      Roles: null,
      SecretID: '',
      Type: 'client',
    });
    expect(await get('/v1/acl/token/self', 'abc')).toMatchObject({
      status: 500,
      text: expect.stringMatching(/^failed to parse signed token: /),
    });
    expect(await get('/v1/acl/token/self', 'unknown')).toMatchObject(denied);
    expect((await get('/v1/acl/token/self', 'dev')).json()).toMatchObject({
      SecretID: secretOf('dev'),
      Policies: ['dev'],
      Type: 'client',
    });
  });

  test('a new token has the requested properties', async () => {
    await made('/v1/acl/role', { Name: 'ops', Policies: [{ Name: 'dev' }] });
    const token = await made('/v1/acl/token', {
      Name: 'ci',
      Type: 'client',
      Policies: ['deploy'],
      Roles: [{ Name: 'ops' }],
      ExpirationTTL: '8h',
    });
    expect(token).toMatchObject({
      AccessorID: expect.stringMatching(UUID),
      SecretID: expect.stringMatching(UUID),
      ExpirationTTL: '8h0m0s',
      Policies: ['deploy'],
      Roles: [{ ID: expect.stringMatching(UUID), Name: 'ops' }],
      Global: false,
    });
    const { CreateTime, ExpirationTime } = token;
    expect(Date.parse(ExpirationTime ?? '') - Date.parse(CreateTime ?? '')).toBe(8 * 3_600_000);
    expect((await get(`/v1/acl/token/${token['AccessorID']}`, 'root')).json()).toEqual(token);
    await del(`/v1/acl/token/${token['AccessorID']}`);
  });

  test.each<[string, Body, string]>([
    [
      'no policies',
      { Type: 'client' },
      'token 0 invalid: 1 error occurred:\n\t* client token missing policies or roles\n\n',
    ],
    [
      'management with policies',
      { Type: 'management', Policies: ['a'] },
      'management token cannot be associated with policies or roles',
    ],
    ['type', { Type: 'admin' }, 'token type must be client or management'],
    ['expires too late', { Type: 'management', ExpirationTTL: '25h' }, 'more than 24h0m0s in the future (was 25h0m0s)'],
    [
      'negative TTL',
      { Type: 'management', ExpirationTTL: '-5m' },
      "3 errors occurred:\n\t* token expiration TTL '-5m0s' should",
    ],
    ['role', { Type: 'client', Roles: [{ Name: 'none' }] }, 'cannot find role none'],
    ['name', { Type: 'management', Name: 'x'.repeat(257) }, 'token name too long'],
    ['duration', { Type: 'management', ExpirationTTL: 'soon' }, 'time: invalid duration'],
  ])('%s: rejects %j', async (_, body, text) => {
    const reply = await put('/v1/acl/token', body);
    expect(reply.status).toBe(400);
    expect(reply.text).toContain(text);
  });

  test('rejects changes to immutable fields', async () => {
    const root = (await get('/v1/acl/token/self', 'root')).json() as Record<string, unknown>;
    const path = `/v1/acl/token/${String(root['AccessorID'])}`;
    expect((await put(path, { ...root, Global: false })).text).toContain('cannot toggle global mode');
    const token = await made('/v1/acl/token', { Type: 'management', ExpirationTTL: '1h' });
    const own = `/v1/acl/token/${String(token['AccessorID'])}`;
    expect((await put(own, { AccessorID: token['AccessorID'], Type: 'management' })).text).toContain(
      'cannot update expiration TTL',
    );
    const renamed = await made(own, { ...token, Name: 'new', SecretID: UNKNOWN_ID });
    expect(renamed).toMatchObject({ Name: 'new', SecretID: token['SecretID'], CreateIndex: token['CreateIndex'] });
    await del(own);
  });

  test('accepts a token from another cluster unless it is a management token', async () => {
    const [accessor, secret] = [secretOf('new accessor'), secretOf('new secret')];
    const path = `/v1/acl/token/${accessor}`;
    const body = { AccessorID: accessor, SecretID: secret, Type: 'client', Policies: ['dev'] };
    expect((await put('/v1/acl/token/x', body)).text).toBe('ACL token accessor does not match request path');
    expect(await put(path, { ...body, Type: 'management', Policies: [] })).toMatchObject({
      status: 400,
      text: `cannot find token ${accessor}`,
    });
    expect(await made(path, body)).toMatchObject({ AccessorID: accessor, SecretID: secret });
    expect((await put(path.replace(accessor, UNKNOWN_ID), { ...body, AccessorID: UNKNOWN_ID })).text).toBe(
      'token secret is already in use',
    );
    expect((await del(path)).status).toBe(200);
  });

  test('deleting an unknown token fails', async () => {
    expect(await del(`/v1/acl/token/${UNKNOWN_ID}`)).toMatchObject({
      status: 400,
      text: `Cannot delete nonexistent tokens: ${UNKNOWN_ID}`,
    });
    expect(await del('/v1/acl/token/x')).toMatchObject({
      status: 400,
      text: 'token lookup failed: acl token lookup failed: index error: UUID must be 36 characters',
    });
  });

  test('only its holder and management can see a token', async () => {
    const { AccessorID } = (await get('/v1/acl/token/self', 'dev')).json() as { AccessorID: string };
    expect((await get(`/v1/acl/token/${AccessorID}`, 'dev')).json()).toMatchObject({ SecretID: secretOf('dev') });
    expect(await get(`/v1/acl/token/${AccessorID}`, 'agent-read')).toMatchObject(denied);
    expect(await get(`/v1/acl/token/${UNKNOWN_ID}`, 'dev')).toMatchObject(denied);
    expect(await get(`/v1/acl/token/${UNKNOWN_ID}`, 'root')).toMatchObject({
      status: 404,
      text: 'ACL token not found',
    });
    expect(await get('/v1/acl/token/x', 'root')).toMatchObject({
      status: 500,
      text: 'acl token lookup failed: index error: UUID must be 36 characters',
    });
    expect(await get('/v1/acl/token/', 'root')).toMatchObject({ status: 400, text: 'Missing Token Accessor' });
  });

  test('lists tokens in pages by creation time, without secrets, with filters and in reverse', async () => {
    const all = (await get('/v1/acl/tokens', 'root')).json() as { AccessorID: string; CreateIndex: number }[];
    expect(JSON.stringify(all)).not.toContain('SecretID');
    const indexes = all.map(({ CreateIndex }) => CreateIndex);
    expect(indexes).toEqual(indexes.toSorted((a, b) => a - b));
    const seen: string[] = [];
    let next: string | null = '';
    do {
      const page = await get(`/v1/acl/tokens?per_page=2&next_token=${next}`, 'root');
      seen.push(...(page.json() as { AccessorID: string }[]).map(({ AccessorID }) => AccessorID));
      next = page.headers.get('x-nomad-nexttoken');
    } while (next !== null);
    expect(seen).toEqual(all.map(({ AccessorID }) => AccessorID));
    const reversed = (await get('/v1/acl/tokens?reverse=true', 'root')).json() as { AccessorID: string }[];
    expect(reversed.map(({ AccessorID }) => AccessorID)).toEqual(seen.toReversed());
    const filter = encodeURIComponent('Name == "dev"');
    expect((await get(`/v1/acl/tokens?filter=${filter}`, 'root')).json()).toMatchObject([{ Name: 'dev' }]);
    const [first] = seen;
    expect((await get(`/v1/acl/tokens?prefix=${first?.slice(0, 4)}`, 'root')).json()).toContainEqual(
      expect.objectContaining({ AccessorID: first }),
    );
    expect((await get('/v1/acl/tokens?prefix=abc', 'root')).status).toBe(500);
  });

  test('a deleted token is rejected immediately, and its streams end', async () => {
    const token = await made('/v1/acl/token', { Type: 'client', Policies: ['agent-read'] });
    const headers = { 'X-Nomad-Token': String(token['SecretID']) };
    const stream = await fetch(`${agent.url}/v1/agent/monitor?log_level=error&plain=true`, { headers });
    expect(stream.status).toBe(200);
    const ended = stream.text();
    await del(`/v1/acl/token/${String(token['AccessorID'])}`);
    expect((await fetch(`${agent.url}/v1/agent/self`, { headers })).status).toBe(403);
    await ended;
  });

  test('streams and profiles end when their token expires', async () => {
    const token = await made('/v1/acl/token', { Type: 'client', Policies: ['agent-write'], ExpirationTTL: '1h' });
    const headers = { 'X-Nomad-Token': String(token['SecretID']) };
    const stream = await fetch(`${agent.url}/v1/agent/monitor?log_level=error&plain=true`, { headers });
    expect(stream.status).toBe(200);
    const profile = fetch(`${agent.url}/v1/agent/pprof/profile?seconds=77`, { headers });
    await eventually(() => expect(clock.has(77_000)).toBe(true));
    clock.shift(HOUR_MS);
    await stream.text();
    expect((await profile).status).toBe(403);
  });
});

describe('sending a token', () => {
  test.each<[string, Record<string, string>, number]>([
    [
      'X-Nomad-Token takes precedence over Authorization',
      { 'X-Nomad-Token': 'dev', Authorization: 'Bearer root' },
      403,
    ],
    ['only the first word of a bearer token counts', { Authorization: 'bearer  root extra' }, 200],
    ['bearer token', { Authorization: 'Bearer root' }, 200],
    ['another scheme', { Authorization: 'Basic root' }, 403],
    ['an empty header is ignored', { 'X-Nomad-Token': '', Authorization: 'Bearer root' }, 200],
  ])('%s', async (_, headers, status) => {
    const shown = Object.entries(headers).map(([name, value]) => [
      name,
      value.replace('root', secretOf('root')).replace(/^dev$/, secretOf('dev')),
    ]);
    const reply = await fetch(`${agent.url}/v1/acl/tokens`, {
      headers: Object.fromEntries(shown) as Record<string, string>,
    });
    expect(reply.status).toBe(status);
  });

  test('an expired token is rejected on every route', async () => {
    expect(await put('/v1/agent/force-leave?node=x', undefined, 'expired')).toMatchObject({
      status: 403,
      text: 'ACL token expired',
    });
    expect(await get('/v1/agent/self', 'expired')).toMatchObject({
      status: 403,
      text: 'ACL token not found or invalid workload identity: ACL token expired',
    });
  });
});

describe('bootstrap', () => {
  test('works once, with the requested secret', async () => {
    const fresh = await startServerAgent({ settings: { acl: { enabled: true } } });
    const bootstrap = (body: string) => fresh.request('/v1/acl/bootstrap', { method: 'PUT', body });
    expect(await bootstrap('{"BootstrapSecret":"abc"}')).toMatchObject({ status: 400, text: 'invalid acl token' });
    expect(await bootstrap('[1]')).toMatchObject({
      status: 400,
      text: expect.stringMatching(/^failed to decode request body: /),
    });
    const first = await bootstrap(`{"BootstrapSecret":"${secretOf('mine')}"}`);
    expect(first.json()).toMatchObject({
      Name: 'Bootstrap Token',
      Type: 'management',
      Global: true,
      SecretID: secretOf('mine'),
      Policies: null,
    });
    expect(await bootstrap('')).toMatchObject({
      status: 400,
      text: expect.stringMatching(/^ACL bootstrap already done \(reset index: \d+\)$/),
    });
    await fresh.stop();
  });
});

describe('one-time tokens', () => {
  const exchange = (secret: unknown) => put('/v1/acl/token/onetime/exchange', { OneTimeSecretID: secret }, '');

  test('can be exchanged once for the token of its creator', async () => {
    const reply = await put('/v1/acl/token/onetime', undefined, 'dev');
    const { OneTimeToken } = reply.json() as { OneTimeToken: Record<string, string> };
    expect(OneTimeToken).toMatchObject({ OneTimeSecretID: expect.stringMatching(UUID) });
    const first = await exchange(OneTimeToken['OneTimeSecretID']);
    expect(first.json()).toMatchObject({ Token: { SecretID: secretOf('dev') } });
    expect(await exchange(OneTimeToken['OneTimeSecretID'])).toMatchObject(denied);
  });

  test('are rejected for anonymous and unknown callers, and a new one replaces the previous one', async () => {
    expect(await put('/v1/acl/token/onetime', undefined, '')).toMatchObject({
      status: 500,
      text: 'acl token lookup failed: missing secret id',
    });
    expect(await put('/v1/acl/token/onetime', undefined, 'unknown')).toMatchObject(denied);
    const secret = async (): Promise<string> => {
      const reply = await put('/v1/acl/token/onetime', undefined, 'dev');
      return (reply.json() as { OneTimeToken: { OneTimeSecretID: string } }).OneTimeToken.OneTimeSecretID;
    };
    const [old, young] = [await secret(), await secret()];
    expect(await exchange(old)).toMatchObject(denied);
    expect((await exchange(young)).status).toBe(200);
    expect(await exchange('')).toMatchObject({ status: 500, text: 'one-time token lookup failed: missing secret' });
    expect(await exchange(UNKNOWN_ID)).toMatchObject(denied);
  });
});

describe('roles', () => {
  test('are validated', async () => {
    expect(await put('/v1/acl/role', { Name: 'r1', Policies: [{ Name: 'none' }] })).toMatchObject({
      status: 400,
      text: 'cannot find policy none',
    });
    const role = { Name: 'twice', Policies: [{ Name: 'dev' }] };
    await made('/v1/acl/role', role);
    expect(await put('/v1/acl/role', role)).toMatchObject({
      status: 400,
      text: 'role with name twice already exists',
    });
    expect((await put('/v1/acl/role', { Name: 'a_b' })).text).toBe(
      "role 0 invalid: 2 errors occurred:\n\t* invalid name 'a_b': a name has 1 to 128 letters, digits and dashes\n\t* at least one policy should be specified\n\n",
    );
    expect((await put('/v1/acl/role', { ...role, ID: UNKNOWN_ID })).text).toBe(`cannot find role ${UNKNOWN_ID}`);
  });

  test('can be read by callers that have them', async () => {
    const role = await made('/v1/acl/role', { Name: 'linked', Policies: [{ Name: 'dev' }] });
    const token = await made('/v1/acl/token', { Type: 'client', Roles: [{ ID: role['ID'] }] });
    const own = { headers: { 'X-Nomad-Token': String(token['SecretID']) } };
    expect((await agent.request('/v1/acl/role/name/linked', own)).json()).toEqual(role);
    expect((await agent.request(`/v1/acl/role/${String(role['ID'])}`, own)).json()).toEqual(role);
    expect((await agent.request('/v1/acl/roles', own)).json()).toEqual([role]);
    expect((await agent.request('/v1/acl/policies', own)).json()).toMatchObject([{ Name: 'dev' }]);
    expect(await get('/v1/acl/role/name/linked', 'dev')).toMatchObject(denied);
    expect((await get('/v1/acl/roles', 'dev')).json()).toEqual([]);
    expect(await get(`/v1/acl/role/${UNKNOWN_ID}`, 'dev')).toMatchObject(denied);
    expect(await get(`/v1/acl/role/${UNKNOWN_ID}`, 'root')).toMatchObject({ status: 404, text: 'ACL role not found' });
    expect(await get('/v1/acl/role/a/b', 'root')).toMatchObject({ status: 400, text: 'invalid URI' });
    expect(await get('/v1/acl/role/', 'root')).toMatchObject({ status: 400, text: 'missing ACL role ID' });
    expect(await del(`/v1/acl/role/${UNKNOWN_ID}`)).toMatchObject({ status: 500, text: 'ACL role not found' });

    const path = `/v1/acl/role/${String(role['ID'])}`;
    expect((await put(path, { ...role, ID: UNKNOWN_ID })).text).toBe('ACL role ID does not match request path');
    expect(await made(path, { ...role })).toMatchObject({ ModifyIndex: role['ModifyIndex'] });
    expect(await made(path, { ...role, Name: 'renamed' })).toMatchObject({ Name: 'renamed' });
    expect((await agent.request('/v1/acl/token/self', own)).json()).toMatchObject({
      Roles: [{ ID: role['ID'], Name: 'renamed' }],
    });
    await del(path);
    expect((await agent.request('/v1/acl/token/self', own)).json()).toMatchObject({ Roles: null });
    expect((await agent.request('/v1/acl/policies', own)).json()).toEqual([]);
  });
});

test('a denied request is logged with its id and reason, but without the secret', async () => {
  const dev = await startDevAgent({ tokens: SPEC_TOKENS });
  await dev.request('/v1/agent/self?secret=hidden', { token: 'node-read' });
  await dev.request('/v1/agent/self', { token: 'unknown' });
  const lines = dev.log.filter((line) => line.includes('request denied'));
  expect(lines).toHaveLength(2);
  expect(lines[0]).toMatch(
    /request denied: request_id=[0-9a-f-]{36} method=GET path=\/v1\/agent\/self caller=token:[0-9a-f-]{36} reason="lacks AgentRead"/,
  );
  expect(lines[1]).toMatch(/reason="Permission denied"/);
  expect(lines.join('')).not.toContain('hidden');
  const text = dev.log.join('');
  for (const hidden of [secretOf('node-read'), secretOf('unknown'), secretOf('root')]) {
    expect(text).not.toContain(hidden);
  }
  await dev.stop();
});
