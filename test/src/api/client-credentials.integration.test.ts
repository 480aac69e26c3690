import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { withSettings } from '@steppe/config';
import { defineRpcStream, rpcStreamEndpoint } from '@steppe/rpc';
import { deriveClientKey } from '@steppe/rpc/internal';
import { eventually } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { secretOf, startDevAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';
import { fetchRpcAddress, UntrustedNode } from './untrusted-node.js';

const [KEY, NEXT_KEY] = [1, 2].map((byte) => new Secret(Buffer.alloc(32, byte).toString('base64'))) as [Secret, Secret];
const AgentApi = defineRpcStream<{ readonly authToken: string }>('Agent.Api', {
  callers: ['server'],
  items: 'bytes',
  takesBody: true,
});

let server: TestAgent;
let address: string;
let worker: TestAgent;
let workerId: string;
let node: UntrustedNode;
/** The token in the last request that the server forwarded to the untrusted node, and the head of its next reply. */
let receivedToken = '';
let replyHead: object = { status: 200, headers: {} };

const hostOf = (nodeId: string, token = 'root') => server.request(`/v1/agent/host?node_id=${nodeId}`, { token });
const relay = (url: string, authToken: string) =>
  node.send(AgentApi, { id: 'a', method: 'GET', url, authToken, hops: 1 });

const connected = (name: string): Promise<string> =>
  eventually(async () => {
    const nodes = (await server.request('/v1/nodes', { token: 'root' })).json() as { ID: string; Name: string }[];
    const id = nodes.find(({ Name }) => Name === name)?.ID ?? 'none';
    expect((await hostOf(id)).status).toBe(200);
    return id;
  });

beforeAll(async () => {
  const tokens = { agent: 'agent { policy = "read" }', node: 'node { policy = "read" }' };
  server = await startDevAgent({ tokens, settings: { server: { encrypt: KEY } } });
  address = await fetchRpcAddress(server);
  const client = { servers: [address], key: deriveClientKey(KEY) };
  const key = [KEY, NEXT_KEY].map((each) => deriveClientKey(each).reveal()).join(',');
  const readConfig = async () => withSettings(worker.config, { client: { key } });
  worker = await startWorkerAgent({ tokens, settings: { name: 'worker', client }, readConfig });
  node = new UntrustedNode(address, { clientKeys: () => [client.key] });
  await node.register();
  await node.serve([
    rpcStreamEndpoint(AgentApi, async function* ({ authToken }) {
      receivedToken = authToken;
      const head = Buffer.from(JSON.stringify(replyHead));
      yield Buffer.concat([Buffer.from([0, 0, head.length >> 8, head.length & 0xff]), head]);
    }),
  ]);
  [workerId] = await Promise.all([connected('worker'), connected(node.id)]);
});
afterAll(async () => {
  await Promise.all([worker.stop(), node.stop()]);
  await server.stop();
});

test('a worker with the client key checks the rights of forwarded requests, and no agent shows the key', async () => {
  expect([(await hostOf(workerId, 'agent')).status, (await hostOf(workerId, 'node')).status]).toEqual([200, 403]);
  const shown = (await worker.request('/v1/agent/self', { token: 'root' })).text + worker.log.join('');
  expect(shown).not.toContain('steppe-client-1');
  expect(server.log.join('')).not.toContain('holds the cluster key');
});

test('a node does not learn the token of a forwarded request, and cannot use what it gets instead', async () => {
  await hostOf(node.id);
  const reference = receivedToken;
  const whoAmI = JSON.stringify(await node.send({ name: 'ACL.WhoAmI', kind: 'unary' }, { secretId: reference }));
  expect(whoAmI).toContain('management');
  expect(reference + whoAmI).not.toContain(secretOf('root'));
  // The worker has cached the rights of this reference.
  expect((await hostOf(workerId)).status).toBe(200);
  for (const reply of [
    await server.request('/v1/acl/tokens', { token: reference }),
    await worker.request('/v1/agent/host', { token: reference }),
    await hostOf(workerId, reference),
  ]) {
    expect(reply.text).toMatch(/not a UUID|Permission denied/);
  }
  expect(await relay('/v1/acl/tokens', reference)).toMatch(/not a UUID|Permission denied/);
});

test('the secret of a node is no token', async () => {
  for (const path of ['/v1/nodes', '/v1/agent/self', `/v1/agent/host?node_id=${workerId}`]) {
    expect((await server.request(path, { token: node.proof.secretId })).status).toBe(403);
  }
});

test('a client cannot forward requests that concern the server itself, such as for its keys', async () => {
  expect(await relay('/v1/nodes', secretOf('root'))).toContain(workerId);
  await expect(relay('/v1/agent/keyring/list', secretOf('root'))).rejects.toThrow('Permission denied');
});

test('a node cannot send scripts, cookies or redirects from the origin of a server', async () => {
  const headers = { 'Content-Type': 'text/html', 'Set-Cookie': 'a=b', Location: '/', 'Content-Security-Policy': '' };
  replyHead = { status: 307, headers };
  const reply = await hostOf(node.id);
  const names = ['set-cookie', 'location', 'content-security-policy'];
  expect(names.map((name) => reply.headers.get(name))).toEqual([null, null, 'sandbox allow-scripts']);
  for (replyHead of [
    { status: 7, headers: {} },
    { status: 200, headers: { 'Content-Type': 'a\nb' } },
    { status: 200 },
  ]) {
    expect(await hostOf(node.id)).toMatchObject({ status: 500, text: 'the header of a forwarded response is invalid' });
  }
});

test('a key stays until every node has another one, which a reload can give it', async () => {
  const change = (operation: string, key: Secret) =>
    server.request(`/v1/agent/keyring/${operation}`, {
      method: 'PUT',
      token: 'root',
      body: JSON.stringify({ Key: key.reveal() }),
    });
  const refusal = { status: 409, text: expect.stringMatching(/would lock out .*worker.*client\.key/) };
  expect(await change('rotate', NEXT_KEY)).toMatchObject(refusal);
  expect((await server.request('/v1/agent/keyring/list', { token: 'root' })).text).not.toContain(NEXT_KEY.reveal());
  for (const operation of ['install', 'use']) expect((await change(operation, NEXT_KEY)).status).toBe(200);
  expect(await change('remove', KEY)).toMatchObject(refusal);

  await worker.agent.reload();
  // This node reports no keys, like one of an earlier release.
  await eventually(async () => expect((await change('rotate', NEXT_KEY)).text).toContain(`key: ${node.id}. `));
  await server.request(`/v1/node/${node.id}/purge`, { method: 'PUT', token: 'root' });
  expect((await change('rotate', NEXT_KEY)).status).toBe(200);
});
