import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { DEPLOYMENT_WIRE } from '@steppe/domain/internal';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { SAMPLE_GROUP, sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

interface Policy {
  readonly ID: string;
}

const TOKENS = {
  scaler: 'namespace "default" { capabilities = ["list-scaling-policies", "read-scaling-policy"] }',
  lister: 'namespace "default" { capabilities = ["list-scaling-policies"] }',
  pair: 'namespace "default" { capabilities = ["list-jobs", "read-job"] }',
  half: 'namespace "default" { capabilities = ["read-job"] }',
} as const;
const groups = (Scaling: object | undefined) => ({ TaskGroups: [{ ...SAMPLE_GROUP, Count: 1, Scaling }] });

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({ tokens: TOKENS });
  const Scaling = { Min: 1, Max: 3, Policy: { cooldown: '1m' } };
  await agent.put('/v1/jobs', { Job: sampleJob('web', groups(Scaling)) }, 'root');
  await agent.put('/v1/jobs', { Job: sampleJob('plain', groups(undefined)) }, 'root');
});
afterAll(() => agent.stop());

describe('scaling policies', () => {
  const POLICY = {
    ID: expect.stringMatching(/^[0-9a-f-]{36}$/),
    Type: 'horizontal',
    Target: { Namespace: 'default', Job: 'web', Group: 'front' },
    Enabled: true,
    CreateIndex: expect.any(Number),
    ModifyIndex: expect.any(Number),
  };

  test('are listed, and read by id', async () => {
    const listed = await agent.get<readonly Policy[]>('/v1/scaling/policies?job=web', 'root');
    expect(listed).toEqual([POLICY]);
    const policy = await agent.get(`/v1/scaling/policy/${listed[0]?.ID}`, 'root');
    expect(policy).toEqual({ ...POLICY, Min: 1, Max: 3, Policy: { cooldown: '1m' } });
    expect(await agent.get('/v1/scaling/policies?job=plain', 'root')).toEqual([]);
    expect(await agent.get('/v1/scaling/policies?type=vertical_cpu', 'root')).toEqual([]);
    expect(await agent.get('/v1/scaling/policies?namespace=*', 'pair')).toEqual([POLICY]);
  });

  test.each([
    ['scaler', 200, 200],
    ['lister', 200, 403],
    ['pair', 200, 200],
    ['half', 403, 403],
  ])('can be listed and read by "%s": %i, %i', async (token, list, read) => {
    const [policy] = await agent.get<readonly Policy[]>('/v1/scaling/policies', 'root');
    const replies = [
      await agent.request('/v1/scaling/policies', { token }),
      await agent.request(`/v1/scaling/policy/${policy?.ID}`, { token }),
    ];
    expect(replies.map(({ status }) => status)).toEqual([list, read]);
  });
});

describe('scaling', () => {
  const scale = (body: object, id = 'web') =>
    agent.put(`/v1/job/${id}/scale`, { Target: { Group: 'front' }, ...body }, 'root');

  test.each([
    [5, 'group count was greater than scaling policy maximum: 5 > 3'],
    [0, 'group count was less than scaling policy minimum: 0 < 1'],
  ])('to %i is outside of the policy', async (Count, problem) => {
    const { status, text } = await scale({ Count });
    expect([status, text]).toEqual([400, problem]);
  });

  test('waits for the end of a deployment, but can be recorded meanwhile', async () => {
    const row = { ...DEPLOYMENT_WIRE.empty, id: uuidOf(1), namespace: 'default', jobId: 'web', status: 'running' };
    await agent.state.transact((tx) => tx.put(DEPLOYMENTS, row));
    const { status, text } = await scale({ Count: 2 });
    expect([status, text]).toEqual([400, 'job scaling blocked due to active deployment']);
    expect((await scale({ Message: 'could not', Error: true })).status).toBe(200);
    await agent.state.transact((tx) => tx.put(DEPLOYMENTS, { ...row, status: 'successful' }));
    expect((await scale({ Count: 2 })).status).toBe(200);
  });

  test('shows live allocations by health, without canaries', async () => {
    const job = { jobId: 'plain', taskGroup: 'front', clientStatus: 'running' };
    const health = { canary: false, timestampMs: 0, modifyIndex: 0 };
    await agent.placeAllocation({ ...job, id: uuidOf(1), deploymentStatus: { ...health, healthy: true } });
    await agent.placeAllocation({ ...job, id: uuidOf(2), deploymentStatus: { ...health, healthy: false } });
    await agent.placeAllocation({
      ...job,
      id: uuidOf(3),
      deploymentStatus: { ...health, healthy: true, canary: true },
    });
    await agent.placeAllocation({ ...job, id: uuidOf(4), clientStatus: 'pending' });
    await agent.placeAllocation({ ...job, id: uuidOf(5), clientStatus: 'failed' });
    expect(await agent.get('/v1/job/plain/scale', 'root')).toMatchObject({
      TaskGroups: { front: { Desired: 1, Placed: 3, Running: 2, Healthy: 1, Unhealthy: 1 } },
    });
  });
});
