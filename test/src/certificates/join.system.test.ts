import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { createCertificateRequest, createKey } from '@steppe/certificates';
import { caPin, formatJoinToken, namesIn, parseJoinToken } from '@steppe/certificates/internal';
import { JOIN_TOKENS, NODES } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { HOUR_MS } from '../kit/observed-clock.js';
import { newCa, startIssuer, startNode, type Machine } from './issuing-agents.js';

const GOSSIP_KEY = Buffer.alloc(32, 7).toString('base64');
const STATE_SECRET = 'state secret '.repeat(3).trim();
const cluster = new Cluster();
const authority = await newCa();
const auditFile = join(cluster.directory, 'audit.log');
const CSR = await createCertificateRequest(createKey());
let server: Machine;
let root = '';
let nodeWriter = '';

beforeAll(async () => {
  const secretFile = join(cluster.directory, 'secret');
  writeFileSync(secretFile, `${STATE_SECRET}\n`);
  server = await startIssuer(cluster, authority, {
    settings: `acl { enabled = true } audit_log { enabled = true path = "${auditFile}" }
      server { encrypt = "${GOSSIP_KEY}" state { secret_file = "${secretFile}" } }`,
  });
  const put = async (path: string, body: object) => (await server.call(path, { body, token: root })).json();
  root = (await put('/v1/acl/bootstrap', {}))['SecretID'] ?? '';
  await server.call('/v1/acl/policy/n', { body: { Name: 'n', Rules: 'node { policy = "write" }' }, token: root });
  nodeWriter = (await put('/v1/acl/token', { Type: 'client', Policies: ['n'] }))['SecretID'] ?? '';
});
afterAll(() => cluster.stop());

const create = (body: object, token = root) => server.call('/v1/join-tokens', { body, token });
async function newToken(Role: string, TTL = ''): Promise<{ readonly id: string; readonly text: string }> {
  const { ID: id = '', Token: text = '' } = (await create({ Role, TTL })).json();
  return { id, text };
}
const revoke = (id: string, token = root) => server.call(`/v1/join-token/${id}`, { method: 'DELETE', token });
const enroll = (Token: string, Role: string, more: object = {}, from = '127.8.8.8') =>
  server.call('/v1/join/enroll', { body: { Token, Role, Name: 'new', CSR, ...more }, from });

test('a token pins the CA, names a server, and expires by its role', async () => {
  for (const [Role, hours] of [
    ['server', 1],
    ['client', 24],
  ] as const) {
    const { Token = '', Address, CreateTime = '', ExpirationTime = '' } = (await create({ Role })).json();
    expect(parseJoinToken(Token)).toMatchObject({ role: Role, pin: caPin(authority.certificate) });
    expect(Address).toBe(`${server.host}:4646`);
    expect(Date.parse(ExpirationTime) - Date.parse(CreateTime)).toBe(hours * HOUR_MS);
  }
  expect((await server.call('/v1/join/ca')).json()).toMatchObject({ CA: authority.certificate, Region: 'global' });
});

test.each([{}, { Role: 'cli' }, ...['0s', '-1h', 'soon', '9000h', 5].map((TTL) => ({ Role: 'client', TTL }))])(
  'refuses to create %j',
  async (body) => {
    expect(await create(body)).toMatchObject({ status: 400, code: 'BODY_INVALID' });
  },
);

test('node:write manages client tokens, and cannot create, see or revoke those of servers', async () => {
  const { id } = await newToken('server');
  const own = (await create({ Role: 'client' }, nodeWriter)).json()['ID'] ?? '';
  expect((await create({ Role: 'server' }, nodeWriter)).status).toBe(403);
  const listed = (await server.call('/v1/join-tokens', { token: nodeWriter })).text;
  expect([listed.includes(own), listed.includes(id)]).toEqual([true, false]);
  expect((await revoke(id, nodeWriter)).status).toBe(404);
  expect((await revoke(own, nodeWriter)).json()).toMatchObject({ Status: 'revoked' });
});

test.each([
  [{ Role: 'server' }, 'a management token'],
  [{ Role: 'server', TTL: 'never' }, 'a management token'],
  [{ Role: 'client' }, 'node { policy = "write" }'],
  [[], 'node { policy = "write" }'],
])('the refusal to create the token %j names %s', async (body, missingPermission) => {
  expect(await create(body, '')).toMatchObject({ status: 403, missingPermission });
});

test('a server gets its names and the secrets of the region', async () => {
  const { text } = await newToken('server');
  const reply = (await enroll(text, 'server', { Addresses: ['10.0.0.2', 'two.example'] })).json();
  expect(reply).toMatchObject({
    CA: authority.certificate,
    CertificateTTL: '20h0m0s',
    GossipKeys: [GOSSIP_KEY],
    IntroductionEnforcement: 'warn',
    SingleServer: true,
    StateSecret: STATE_SECRET,
    Servers: [{ RPCAddress: `${server.host}:4647`, GossipAddress: `${server.host}:4648` }],
  });
  expect(new X509Certificate(authority.certificate).checkPrivateKey(createPrivateKey(reply['CAKey'] ?? ''))).toBe(true);
  expect(namesIn(reply['Certificate'] ?? '').dnsNames).toEqual(['server.global.nomad', 'localhost', 'two.example']);
  expect((await enroll(text, 'server', { Addresses: ['server.other.nomad'] })).status).toBe(400);
  expect((await enroll(text, 'server', { Name: server.host })).code).toBe('SERVER_NAME_TAKEN');
  expect((await enroll(text, 'server', { Name: server.host, Addresses: [server.host] })).status).toBe(200);
});

test('a client gets no secret, and no name or address of a server', async () => {
  const { text } = await newToken('client');
  const claims = { Name: 'api.example', Addresses: [server.host, 'server.global.nomad'] };
  const loopback = ['127.0.0.1', '0:0:0:0:0:0:0:1'];
  for (const [from, own] of [
    ['127.8.8.8', ['127.8.8.8']],
    [server.host, []],
    ['127.9.9.9', []],
  ] as const) {
    const { Certificate = '', ...rest } = (await enroll(text, 'client', claims, from)).json();
    expect(Object.keys(rest)).toEqual([
      'ACLEnabled',
      'CA',
      'DNSNamespaces',
      'Datacenter',
      'IntroductionToken',
      'NodePool',
      'Region',
      'Role',
      'Servers',
      'StrictNamespaces',
    ]);
    expect(namesIn(Certificate)).toEqual({
      dnsNames: ['client.global.nomad', 'localhost'],
      addresses: [...loopback, ...own],
    });
  }
});

test('a client is introduced with its name, to the pool of the token, until the token expires', async () => {
  const { Token = '', ExpirationTime = '' } = (await create({ Role: 'client', NodePool: 'gpu', TTL: '2h' })).json();
  const { IntroductionToken = '', NodePool } = (await enroll(Token, 'client', { NodePool: 'other' })).json();
  const claims = JSON.parse(Buffer.from(IntroductionToken.split('.')[1] ?? '', 'base64url').toString());
  expect([NodePool, claims.nomad_node_pool, claims.nomad_node_name]).toEqual(['gpu', 'gpu', 'new']);
  expect(claims.steppe_join_token_id).toBe(parseJoinToken(Token).id);
  expect(claims.exp).toBeCloseTo(Date.parse(ExpirationTime) / 1_000, -2);
  for (const [Role, pool] of [
    ['server', 'gpu'],
    ['client', 'all'],
    ['client', 'a b'],
  ]) {
    expect(await create({ Role, NodePool: pool })).toMatchObject({
      status: 400,
      text: expect.stringContaining('NodePool'),
    });
  }
});

test('the name of a node is free only for that node, or while it is down', async () => {
  const { text } = await newToken('client');
  const worker = await startNode(cluster, authority, server);
  const registered = () => server.stateStore().snapshot().rows(NODES);
  await eventually(() => expect(registered()).toMatchObject([{ status: 'ready' }]));
  const { id, name: Name } = registered()[0]!;
  expect(await enroll(text, 'client', { Name })).toMatchObject({ status: 409, code: 'NODE_NAME_TAKEN' });
  expect((await enroll(text, 'client', { Name, NodeID: 'another' })).text).toContain(id);
  expect((await enroll(text, 'client', { Name, NodeID: id })).status).toBe(200);
  await worker.agent.stop();
  await server.stateStore().transact((tx) => tx.put(NODES, { ...tx.get(NODES, id)!, status: 'down' }));
  expect((await enroll(text, 'client', { Name })).status).toBe(200);
});

test('the stored role decides, whatever the text of the token says', async () => {
  const { text } = await newToken('client');
  const rewritten = formatJoinToken({ ...parseJoinToken(text), role: 'server' });
  for (const each of [text, rewritten]) {
    expect(await enroll(each, 'server')).toMatchObject({ status: 403, code: 'JOIN_TOKEN_WRONG_ROLE' });
  }
  expect((await enroll(rewritten, 'client')).json()).not.toHaveProperty('CAKey');
});

test('a server catches up before it accepts a token, and names the cause only to its holder', async () => {
  const { id, text } = await newToken('client');
  jest.spyOn(server.stateStore(), 'catchUp').mockImplementationOnce(async () => void (await revoke(id)));
  expect((await enroll(text, 'client')).code).toBe('JOIN_TOKEN_REVOKED');
  const otherSecret = formatJoinToken({ ...parseJoinToken(text), secret: '0'.repeat(32) });
  expect((await enroll(otherSecret, 'client')).code).toBe('JOIN_TOKEN_UNKNOWN');
});

test('refuses bad requests with their cause', async () => {
  const { text } = await newToken('client');
  expect((await enroll(text.slice(0, 99), 'client')).code).toBe('JOIN_TOKEN_MALFORMED');
  expect((await enroll(text, 'client', { CSR: 'x' })).code).toBe('CERTIFICATE_REQUEST_INVALID');
  expect((await enroll(text, 'client', { Name: 'a\nb' })).code).toBe('BODY_INVALID');
  expect((await enroll(text, 'client', { CSR: 'x'.repeat(33_000) })).status).toBe(413);
});

test('joining is logged and audited, and no secret is kept', async () => {
  const { id, text } = await newToken('server');
  await enroll(text, 'server');
  await eventually(() => {
    expect(readFileSync(auditFile, 'utf8')).toContain('/v1/join/enroll');
    expect(server.log.filter((line) => line.includes('issued a certificate')).join()).toContain(id);
  });
  const stored = server.stateStore().snapshot().rows(JOIN_TOKENS);
  const self = (await server.call('/v1/agent/self', { token: root })).text;
  const kept = JSON.stringify([server.log, readFileSync(auditFile, 'utf8'), stored, self]);
  for (const secret of [parseJoinToken(text).secret, 'PRIVATE KEY', STATE_SECRET]) expect(kept).not.toContain(secret);
});

test('without ACLs, nobody can obtain the key of the CA', async () => {
  const open = await startIssuer(cluster, authority);
  expect((await open.call('/v1/join-tokens', { body: { Role: 'server' } })).code).toBe('JOIN_TOKEN_NEEDS_ACLS');
  const { ID = '', Token } = (await open.call('/v1/join-tokens', { body: { Role: 'client' } })).json();
  await open.stateStore().transact((tx) => tx.put(JOIN_TOKENS, { ...tx.get(JOIN_TOKENS, ID)!, role: 'server' }));
  const body = { Token, Role: 'server', Name: 'new', CSR };
  expect((await open.call('/v1/join/enroll', { body })).code).toBe('JOIN_TOKEN_NEEDS_ACLS');
});

// Last, because it moves the server's clock.
test('an expired token is explained for a week, and then deleted', async () => {
  const { id, text } = await newToken('client', '10m');
  server.clock.shift(HOUR_MS);
  expect((await enroll(text, 'client')).text).toMatch(/^the join token expired at 2\S+Z; create one with/);
  const stored = server.stateStore().snapshot().get(JOIN_TOKENS, id);
  if (stored === undefined) throw new Error('the token is not stored');
  await server
    .stateStore()
    .transact((tx) => tx.put(JOIN_TOKENS, { ...stored, expiresAtMs: Date.now() - 168 * HOUR_MS }));
  expect((await enroll(text, 'client')).code).toBe('JOIN_TOKEN_UNKNOWN');
  await newToken('client');
  expect(server.stateStore().snapshot().get(JOIN_TOKENS, id)).toBeUndefined();
});
