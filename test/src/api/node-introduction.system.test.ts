import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, eventually } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SPEC_TOKENS, startDevAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';
import { fetchRpcAddress, UntrustedNode } from './untrusted-node.js';

const TOKEN_PATH = '/v1/acl/identity/client-introduction-token';

let server: TestAgent;
let directory: string;
const workers: TestAgent[] = [];

beforeAll(async () => {
  directory = createTempDirectory();
  const clientIntroduction = { enforcement: 'strict', defaultIdentityTtlMs: 600_000, maxIdentityTtlMs: 1_200_000 };
  server = await startDevAgent({ tokens: SPEC_TOKENS, settings: { name: 'own', server: { clientIntroduction } } });
  await eventually(() => mint({}));
});
afterAll(async () => {
  await Promise.all(workers.map((worker) => worker.stop()));
  await server.stop();
});

const post = (path: string, body: unknown, token = 'node-write') =>
  server.request(path, { method: 'POST', token, body: JSON.stringify(body) });
const read = async <T>(path: string): Promise<T> => (await server.request(path, { token: 'node-read' })).json();
const mint = async (body: object): Promise<string> => ((await post(TOKEN_PATH, body)).json() as { JWT: string }).JWT;
const claimsOf = (jwt: string) =>
  JSON.parse(Buffer.from(jwt.split('.')[1] ?? '', 'base64url').toString()) as { iat: number; exp: number };

async function startWorker(name: string, client: object): Promise<TestAgent> {
  const settings = { name, client: { servers: [await fetchRpcAddress(server)], ...client } };
  const worker = await startWorkerAgent({ tokens: {}, settings });
  workers.push(worker);
  return worker;
}

/** The ID of a node, once it is ready and servers can reach it. */
async function readyNode(name: string): Promise<string> {
  let id = '';
  await eventually(async () => {
    const nodes = await read<{ ID: string; Name: string; Status: string }[]>('/v1/nodes');
    id = nodes.find(({ Name, Status }) => Name === name && Status === 'ready')?.ID ?? 'none';
    expect((await server.request(`/v1/client/metadata?node_id=${id}`, { token: 'root' })).status).toBe(200);
  });
  return id;
}

test('introduction tokens have a default and a maximum lifetime, and never a negative one', async () => {
  const lifetimes = [{}, { TTL: '2h' }, { TTL: 60e9 }].map(async (body) => {
    const { iat, exp } = claimsOf(await mint(body));
    return exp - iat;
  });
  expect(await Promise.all(lifetimes)).toEqual([600, 1_200, 60]);
  expect(await post(TOKEN_PATH, { TTL: '-1s' })).toMatchObject({ status: 400, text: 'TTL must not be negative' });
  expect(claimsOf(await mint({ NodePool: 'gpu' }))).toMatchObject({
    aud: 'nomadproject.io',
    sub: 'node-introduction:global:gpu::default',
    nomad_node_name: '',
    nomad_node_pool: 'gpu',
  });
});

test('the node of a server needs no token, and a client agent cannot pose as one', async () => {
  await readyNode('own');
  const stranger = new UntrustedNode(await fetchRpcAddress(server));
  const request = { node: stranger.registration, secretId: stranger.proof.secretId, isOfServer: true };
  await expect(stranger.send({ name: 'Node.Register', kind: 'unary' }, request)).rejects.toThrow('Permission denied');
  await stranger.stop();
});

test('under strict, a refused agent says why, and registers once its file has a token', async () => {
  const worker = await startWorker('birch', { stateDir: directory });
  const file = join(directory, 'intro_token.jwt');
  const logs = (text: string) => eventually(() => expect(worker.log.join('')).toContain(text));
  const isHealth = (status: number, text: string) =>
    eventually(async () => {
      expect(await worker.request('/v1/agent/health')).toMatchObject({ status, text: expect.stringContaining(text) });
    });
  await logs('it has no introduction token');
  await isHealth(500, 'the node is not registered');
  await logs(`write it to ${file}`);
  await writeFile(file, `${await mint({ NodeName: 'birch' })}\n`);
  const id = await readyNode('birch');
  await isHealth(200, '"ok":true');
  expect((await post(`/v1/node/${id}/purge`, {})).status).toBe(200);
  // Makes the agent contact the servers before its next heartbeat is due.
  await worker.request('/v1/client/identity/renew', { method: 'PUT', token: 'root' });
  await logs('the node was purged, and its introduction token is older');
  await isHealth(500, 'the servers no longer admit this node');
  expect([...worker.log, ...server.log].join('')).not.toContain((await readFile(file, 'utf8')).trim());
});

test('a configured token admits a node, is not shown, and is no ACL token', async () => {
  const token = await mint({});
  const worker = await startWorker('oak', { introToken: new Secret(token), meta: { rack: '1' } });
  await readyNode('oak');
  expect((await worker.request('/v1/agent/self', { token: 'root' })).text).not.toContain(token);
  for (const agent of [server, worker]) expect((await agent.request('/v1/nodes', { token })).status).toBe(403);
});

test('the identity of a node shows its claims, and is renewed on request', async () => {
  const id = await readyNode('oak');
  const claims = async () => (await read<{ Claims: { jti: string } }>(`/v1/client/identity?node_id=${id}`)).Claims;
  await eventually(claims);
  const first = await claims();
  expect(first).toMatchObject({ sub: `node:global:default:${id}:default`, nomad_node_datacenter: 'dc1' });
  expect(first).not.toHaveProperty('nomad_node_class');
  expect((await post('/v1/client/identity/renew', { NodeID: id })).text).toBe('{}');
  await eventually(async () => expect((await claims()).jti).not.toBe(first.jti));
  expect(await read(`/v1/node/${id}`)).toMatchObject({ IdentitySigningKeyID: expect.stringMatching(/^[\da-f-]{36}$/) });
});

test('metadata is changed on the node that the body names, and reaches the servers', async () => {
  const id = await readyNode('oak');
  const reply = await post('/v1/client/metadata', { NodeID: id, Meta: { rack: null, ['__proto__']: 'p' } });
  expect(reply.text).toBe('{"Dynamic":{"__proto__":"p","rack":null},"Meta":{"__proto__":"p"},"Static":{"rack":"1"}}');
  await eventually(async () => {
    expect(JSON.stringify((await read<{ Meta: object }>(`/v1/node/${id}`)).Meta)).toBe('{"__proto__":"p"}');
  });
  expect(await read('/v1/client/metadata')).toMatchObject({ Dynamic: {} });
});

test('metadata is refused if it is invalid or too large, or names an unknown node', async () => {
  const bodies = [
    {},
    { Meta: 'a' },
    { Meta: { a: 1 } },
    { Meta: { a: '' }, NodeID: 1 },
    { Meta: { 'a b': '' } },
    { Meta: { a: 'x'.repeat(65_536) } },
  ];
  for (const body of bodies) expect((await post('/v1/client/metadata', body)).status).toBe(400);
  const unknown = { NodeID: '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71', Meta: { a: '' } };
  expect((await post('/v1/client/metadata', unknown)).status).toBe(404);
});
