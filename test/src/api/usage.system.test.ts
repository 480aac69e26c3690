import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { startWorkerAgent } from '../kit/test-agent.js';
import { sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';
import { fetchRpcAddress, UntrustedNode } from './untrusted-node.js';

interface Row {
  readonly ID: string;
  readonly Memory: { readonly Used: number | null };
}

const MIB = 2 ** 20;
const tokens = {
  lister: 'namespace "*" { capabilities = ["list-jobs"] }',
  reader: 'namespace "default" { policy = "read" } namespace "other" { capabilities = ["list-jobs"] }',
};

let agent: SchedulingAgent;
let node: UntrustedNode;
const ids = async (path: string, token = 'root') => (await agent.get<readonly Row[]>(path, token)).map(({ ID }) => ID);
const fetchStatus = async (path: string, token = 'root') => (await agent.request(path, { token })).status;

beforeAll(async () => {
  const server = { enabled: true, bootstrapExpect: 1, numSchedulers: 0, heartbeatGraceMs: 3_600_000 };
  agent = await startSchedulingAgent({ tokens, settings: { server } });
  node = new UntrustedNode(await fetchRpcAddress(agent));
  await node.register();
  await agent.put('/v1/namespace/other', { Name: 'other' }, 'root');
  for (const Job of [sampleJob('api'), sampleJob('web'), sampleJob('hidden', { Namespace: 'other' })]) {
    await agent.put('/v1/jobs', { Job }, 'root');
  }
  const tasks = { main: { cpu: { cpuShares: 100 }, memory: { memoryMb: 64, memoryMaxMb: 0 } } };
  await agent.placeAllocation({ id: uuidOf(1), jobId: 'web', nodeId: node.id, allocatedResources: { tasks } });
});
afterAll(async () => {
  await node.stop();
  await agent.stop();
});

test('usage is null until the node reports it', async () => {
  const ofNode = () => agent.get(`/v1/nodes/usage?id=${node.id}`, 'root');
  expect(await ofNode()).toMatchObject([{ CPU: { Used: null, Reserved: 100, Total: 4_000 } }]);
  const report = {
    host: { cpuMhz: 900, memoryBytes: MIB },
    allocations: [{ id: uuidOf(1), cpuMhz: 40.5, memoryBytes: MIB }],
  };
  await eventually(async () => {
    await node.send({ name: 'Node.ReportUsage', kind: 'unary' }, { ...node.proof, ...report });
    expect(await ofNode()).toMatchObject([{ CPU: { Used: 900 } }]);
    expect(await agent.get('/v1/jobs/usage?id=web', 'reader')).toEqual([
      {
        ID: 'web',
        Namespace: 'default',
        Time: expect.any(Number),
        CPU: { Used: 40, Reserved: 100, Total: null },
        Memory: { Used: MIB, Reserved: 64 * MIB, Total: 64 * MIB },
      },
    ]);
    const used = (mhz: number) => ({ CPU: { Used: expect.arrayContaining([mhz]) } });
    expect(await agent.get('/v1/job/web/usage/history', 'reader')).toMatchObject(used(40));
    expect(await agent.get('/v1/usage/history?stale', 'root')).toMatchObject(used(900));
  });
});

test('lists only the jobs that the token may read', async () => {
  expect(await ids('/v1/jobs/usage?namespace=*')).toEqual(['api', 'web', 'hidden']);
  expect(await ids('/v1/jobs/usage?namespace=*', 'reader')).toEqual(['api', 'web']);
  expect(await ids('/v1/jobs/usage?namespace=*&id=hidden&id=web&id=none', 'reader')).toEqual(['web']);
  expect(await fetchStatus('/v1/jobs/usage', 'lister')).toBe(403);
  expect(await fetchStatus('/v1/job/hidden/usage/history?namespace=other', 'reader')).toBe(403);
  expect(await fetchStatus('/v1/job/hidden/usage/history?namespace=*', 'reader')).toBe(404);
});

test('lists have pages, and take at most 100 IDs', async () => {
  const first = await agent.request('/v1/jobs/usage?per_page=1', { token: 'root' });
  expect(await ids(`/v1/jobs/usage?next_token=${first.headers.get('x-nomad-nexttoken')}`)).toEqual(['web']);
  expect(await fetchStatus(`/v1/nodes/usage?${'id=a&'.repeat(100)}`)).toBe(200);
  expect(await fetchStatus(`/v1/nodes/usage?${'id=a&'.repeat(101)}`)).toBe(400);
});

test('a client agent samples its host, and reports it', async () => {
  const worker = await startWorkerAgent({
    tokens,
    settings: { client: { enabled: true, servers: [await fetchRpcAddress(agent)] } },
  });
  try {
    await eventually(async () => {
      const own = (await agent.get<readonly Row[]>('/v1/nodes/usage', 'root')).find(({ ID }) => ID !== node.id);
      expect(own?.Memory.Used).toBeGreaterThan(0);
      expect(await agent.get(`/v1/client/stats/history?node_id=${own?.ID}`, 'root')).toMatchObject({
        Memory: { Used: expect.arrayContaining([expect.any(Number)]) },
      });
    });
  } finally {
    await worker.stop();
  }
});
