import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Deployment } from '@steppe/domain';
import { DEPLOYMENT_WIRE, type GroupDeployment } from '@steppe/domain/internal';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

const TOKENS = {
  reader: 'namespace "default" { policy = "read" }',
  team: 'namespace "team" { capabilities = ["read-job"] }',
  lister: 'namespace "default" { capabilities = ["list-jobs"] }',
};

interface DeploymentShape {
  readonly ID: string;
  readonly JobVersion: number;
}

const GROUP: GroupDeployment = {
  autoRevert: true,
  autoPromote: false,
  progressDeadlineMs: 60_000,
  requireProgressByMs: Date.UTC(2030, 0, 1),
  promoted: false,
  placedCanaries: [],
  desiredCanaries: 0,
  desiredTotal: 2,
  placedAllocs: 2,
  healthyAllocs: 1,
  unhealthyAllocs: 0,
};

let agent: SchedulingAgent;
/** Index at which the job `web` was registered. */
let jobCreateIndex: number;

const place = async (id: number, changes: Partial<Deployment> = {}): Promise<void> => {
  await agent.state.transact((tx) =>
    tx.put(DEPLOYMENTS, {
      ...DEPLOYMENT_WIRE.empty,
      id: uuidOf(id),
      namespace: 'default',
      jobId: 'web',
      jobCreateIndex,
      status: 'running',
      statusDescription: 'Deployment is running',
      taskGroups: { front: GROUP },
      ...changes,
    }),
  );
};

beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens: TOKENS,
    settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 0 } },
  });
  await agent.put('/v1/namespace', { Name: 'team' }, 'root');
  await agent.put('/v1/jobs', { Job: sampleJob('web') }, 'root');
  jobCreateIndex = (await agent.get<{ readonly CreateIndex: number }>('/v1/job/web', 'root')).CreateIndex;
  await place(3, { status: 'successful', jobCreateIndex: 1 });
  await place(2, { status: 'cancelled' });
  await place(1, { jobVersion: 1, evalPriority: 70, createTimeMs: 1_700_000_000_000 });
  await place(4, { namespace: 'team', jobId: 'api' });
});
afterAll(() => agent.stop());

const fetchIds = async (path: string, token = 'root'): Promise<readonly string[]> =>
  (await agent.get<readonly DeploymentShape[]>(path, token)).map(({ ID }) => ID);

describe('a deployment', () => {
  test('is shown with all its fields', async () => {
    expect(await agent.get(`/v1/deployment/${uuidOf(1)}`, 'reader')).toEqual({
      CreateIndex: expect.any(Number),
      CreateTime: 1_700_000_000_000_000_000,
      EvalPriority: 70,
      ID: uuidOf(1),
      IsMultiregion: false,
      JobCreateIndex: jobCreateIndex,
      JobID: 'web',
      JobModifyIndex: 0,
      JobSpecModifyIndex: 0,
      JobVersion: 1,
      ModifyIndex: expect.any(Number),
      ModifyTime: 0,
      Namespace: 'default',
      Status: 'running',
      StatusDescription: 'Deployment is running',
      TaskGroups: {
        front: {
          AutoPromote: false,
          AutoRevert: true,
          DesiredCanaries: 0,
          DesiredTotal: 2,
          HealthyAllocs: 1,
          PlacedAllocs: 2,
          PlacedCanaries: null,
          ProgressDeadline: 60_000_000_000,
          Promoted: false,
          RequireProgressBy: '2030-01-01T00:00:00Z',
          UnhealthyAllocs: 0,
        },
      },
    });
  });

  test('has no time of required progress before anything was placed', async () => {
    await place(9, { jobId: 'new', taskGroups: { front: { ...GROUP, requireProgressByMs: 0 } } });
    expect(await agent.get(`/v1/deployment/${uuidOf(9)}`, 'root')).toMatchObject({
      TaskGroups: { front: { RequireProgressBy: null } },
    });
    await agent.state.transact((tx) => tx.delete(DEPLOYMENTS, uuidOf(9)));
  });

  test.each([
    ['reader', uuidOf(77), 404, 'deployment not found'],
    ['reader', 'short', 404, 'deployment not found'],
    ['root', '', 400, 'missing deployment ID'],
    // The caller may not read its namespace.
    ['reader', uuidOf(4), 404, 'deployment not found'],
    ['lister', uuidOf(1), 404, 'deployment not found'],
  ])('requested by %s as "%s" gives %i: %s', async (token, id, status, text) => {
    const reply = await agent.request(`/v1/deployment/${id}`, { token });
    expect([reply.status, reply.text]).toEqual([status, text]);
  });

  test('of another namespace needs only the right to read that one', async () => {
    expect(await agent.get(`/v1/deployment/${uuidOf(4)}`, 'team')).toMatchObject({ JobID: 'api' });
  });

  test('wakes blocking queries when it changes, but not when others do', async () => {
    const path = `/v1/deployment/${uuidOf(2)}`;
    const { headers } = await agent.request(path, { token: 'root' });
    const index = Number(headers.get('x-nomad-index'));
    const waiting = agent.request(`${path}?index=${index}&wait=20s`, { token: 'root' });
    await place(4, { namespace: 'team', jobId: 'api', status: 'paused' });
    await place(2, { status: 'cancelled', statusDescription: 'later' });
    const reply = await waiting;
    expect(reply.json()).toMatchObject({ StatusDescription: 'later' });
  });
});

describe('lists of deployments', () => {
  test('are in the order of creation, or of ids with a prefix', async () => {
    expect(await fetchIds('/v1/deployments')).toEqual([3, 2, 1].map(uuidOf));
    expect(await fetchIds('/v1/deployments?reverse=true')).toEqual([1, 2, 3].map(uuidOf));
    expect(await fetchIds('/v1/deployments?prefix=0000')).toEqual([1, 2, 3].map(uuidOf));
    const filter = encodeURIComponent('JobVersion == 1 and TaskGroups.front.AutoRevert == true');
    expect(await fetchIds(`/v1/deployments?filter=${filter}`)).toEqual([uuidOf(1)]);
  });

  test('support pages', async () => {
    const first = await agent.request('/v1/deployments?per_page=2', { token: 'root' });
    const next = encodeURIComponent(first.headers.get('x-nomad-nexttoken') ?? '');
    expect(await fetchIds(`/v1/deployments?per_page=2&next_token=${next}`)).toEqual([uuidOf(1)]);
  });

  test('contain only what the caller may read', async () => {
    expect(await fetchIds('/v1/deployments?namespace=*')).toHaveLength(4);
    expect(await fetchIds('/v1/deployments?namespace=*', 'team')).toEqual([uuidOf(4)]);
    expect((await agent.request('/v1/deployments', { token: 'lister' })).status).toBe(403);
    expect((await agent.request('/v1/deployments', { token: 'root', method: 'POST' })).status).toBe(405);
  });
});

describe('the deployments of a job', () => {
  test('are those of its present registration, unless all are requested', async () => {
    expect(await fetchIds('/v1/job/web/deployments')).toEqual([uuidOf(2), uuidOf(1)]);
    expect(await fetchIds('/v1/job/web/deployments?all=true')).toEqual([uuidOf(3), uuidOf(2), uuidOf(1)]);
    expect(await agent.get('/v1/job/web/deployment', 'root')).toMatchObject({ ID: uuidOf(1) });
  });

  test('are none for an unknown job', async () => {
    expect(await agent.get('/v1/job/nobody/deployments', 'root')).toEqual([]);
    expect(await agent.get('/v1/job/nobody/deployment', 'root')).toBeNull();
  });

  test('wake a blocking query for the newest one when it begins', async () => {
    await agent.put('/v1/jobs', { Job: sampleJob('fresh') }, 'root');
    const { CreateIndex } = await agent.get<{ readonly CreateIndex: number }>('/v1/job/fresh', 'root');
    const before = await agent.request('/v1/job/fresh/deployment', { token: 'root' });
    expect(before.json()).toBeNull();
    const index = before.headers.get('x-nomad-index');
    const waiting = agent.request(`/v1/job/fresh/deployment?index=${index}&wait=20s`, { token: 'root' });
    await place(10, { jobId: 'fresh', jobCreateIndex: CreateIndex });
    expect((await waiting).json()).toMatchObject({ ID: uuidOf(10) });
    await agent.state.transact((tx) => tx.delete(DEPLOYMENTS, uuidOf(10)));
  });

  test('are summarized in the statuses of jobs', async () => {
    const canaries = { ...GROUP, desiredCanaries: 1, autoPromote: true };
    await place(1, { jobVersion: 1, taskGroups: { front: canaries, back: GROUP } });
    const [status] = (
      await agent.request('/v1/jobs/statuses', {
        token: 'root',
        method: 'POST',
        body: JSON.stringify({ Jobs: [{ ID: 'web', Namespace: 'default' }] }),
      })
    ).json() as readonly object[];
    expect(status).toMatchObject({
      LatestDeployment: {
        ID: uuidOf(1),
        IsActive: true,
        JobVersion: 1,
        Status: 'running',
        StatusDescription: 'Deployment is running',
        AllAutoPromote: true,
        RequiresPromotion: true,
      },
    });
  });
});

describe('the allocations of a deployment', () => {
  beforeAll(async () => {
    const common = { jobId: 'web', taskGroup: 'front', deploymentId: uuidOf(1), clientStatus: 'running' as const };
    const health = { timestampMs: 0, canary: false, modifyIndex: 0 };
    await agent.placeAllocation({ ...common, id: uuidOf(21), deploymentStatus: { ...health, healthy: true } });
    await agent.placeAllocation({ ...common, id: uuidOf(22), deploymentStatus: { ...health, healthy: false } });
    await agent.placeAllocation({ ...common, id: uuidOf(23), deploymentStatus: { ...health, canary: true } });
    await agent.placeAllocation({ ...common, id: uuidOf(24), clientStatus: 'pending' });
    await agent.placeAllocation({ ...common, id: uuidOf(25), clientStatus: 'failed' });
    await agent.placeAllocation({ ...common, id: uuidOf(26), deploymentId: '', clientStatus: 'complete' });
  });

  test('are listed with their health', async () => {
    const path = `/v1/deployment/allocations/${uuidOf(1)}`;
    expect(await fetchIds(path, 'reader')).toEqual([21, 22, 23, 24, 25].map(uuidOf));
    const [first, , , pending] = await agent.get<readonly object[]>(path, 'reader');
    expect(first).toMatchObject({ DeploymentStatus: { Healthy: true, Canary: false } });
    expect(pending).toMatchObject({ DeploymentStatus: null });
  });

  test.each([
    ['root', uuidOf(77)],
    ['team', uuidOf(1)],
  ])('are none for %s and %s', async (token, id) => {
    expect(await agent.get(`/v1/deployment/allocations/${id}`, token)).toEqual([]);
  });

  test('count for the job’s scale while they are live, without canaries', async () => {
    expect(await agent.get('/v1/job/web/scale', 'root')).toMatchObject({
      TaskGroups: { front: { Desired: 2, Placed: 3, Running: 2, Healthy: 1, Unhealthy: 1 } },
    });
  });
});
