import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ConsoleEntry } from '@steppe/extension';
import { createTempDirectory, eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { handlerCases } from './handler-cases.js';
import { runJob, shellTask } from './running-job.js';
import { uuidOf } from './scheduling-agent.js';

const everythingIn = (name: string): string => `
  namespace "${name}" {
    policy = "write"
    capabilities = ["alloc-node-exec", "alloc-port-forward", "alloc-profile", "host-volume-write"]
    variables { path "*" { capabilities = ["read", "write", "destroy", "list"] } }
  }
  node_pool "${name}*" { policy = "write" }
  host_volume "*" { policy = "write" }`;
const TOKENS = { owner: `${everythingIn('default')} node { policy = "write" }`, stranger: everythingIn('team') };
const linkModule = new ContainerModule(({ bind }) => {
  const requires = { check: 'NsOp', namespace: 'default', operation: 'read-job' } as const;
  bind(ConsoleEntry).toConstantValue({ name: 'shop', title: 'Shop', url: 'https://shop.example/', requires });
});

let agent: TestAgent;
let alloc: string;
let deployment: string;
let volume: string;
beforeAll(async () => {
  agent = await startDevAgent({ modules: [realTasksModule, linkModule], tokens: TOKENS, consoleFolder: 'unread' });
  const service = { Name: 'shop-front', Provider: 'nomad' };
  const group = { Services: [service], Update: { HealthCheck: 'manual' } };
  alloc = (await runJob(agent, 'shop', [shellTask('main', 'exec sleep 600')], group)).ID;
  const root = { token: 'root' };
  deployment = (await agent.request('/v1/job/shop/deployment', root)).json()['ID'];
  const creation = { ...root, method: 'PUT', body: '{"Volume":{"Name":"files"}}' };
  volume = (await agent.request('/v1/volume/host/create', creation)).json()['Volume']['ID'];
  await agent.request('/v1/var/shop-key', { ...root, method: 'PUT', body: '{"Items":{"a":"b"}}' });
  await eventually(async () => expect((await agent.request('/v1/services', root)).text).toContain('shop'));
});
afterAll(() => agent.stop());

test('each route whose handler decides serves the owner, and nobody else', async () => {
  const wrong: string[] = [];
  for (const [name, { url, body, status = 200, hides }] of Object.entries(
    handlerCases({ alloc, deployment, volume }),
  )) {
    const init = { method: name.split(' ')[0] ?? '', body: body === undefined ? null : JSON.stringify(body) };
    for (const token of ['', 'unknown', 'expired', 'stranger', 'owner']) {
      const reply = await agent.request(url, { ...init, token });
      const shows = hides === undefined || reply.text.includes(hides);
      const isDenied = reply.status === 403 || (!shows && reply.status < 500);
      const isRight = token === 'owner' ? reply.status === status && shows : isDenied;
      if (!isRight) wrong.push(`${name} as "${token}": ${reply.status} ${reply.text.slice(0, 100)}`);
    }
  }
  expect(wrong).toEqual([]);
});

test("only a management token reaches a directory of the node that was registered as a team's volume", async () => {
  const { NodeID } = (await agent.request(`/v1/allocation/${alloc}`, { token: 'root' })).json();
  const body = JSON.stringify({ Volume: { Name: 'own', NodeID, HostPath: createTempDirectory() } });
  const { Volume } = (await agent.request('/v1/volume/host/register', { token: 'root', method: 'PUT', body })).json();
  const id: string = Volume['ID'];
  const read = (token: string) => agent.request(`/v1/client/volume/own/archive?volume_id=${id}`, { token });
  expect([(await read('owner')).status, (await read('root')).status]).toEqual([403, 200]);
});

test.each([
  '/v1/volumes',
  `/v1/deployment/allocations/${uuidOf(1)}`,
  '/v1/vars?prefix=none',
  '/v1/namespaces?prefix=none',
])('the empty list of %s counts as checked', async (url) => {
  expect(await agent.request(url, { token: 'stranger' })).toMatchObject({ status: 200, text: '[]' });
});
