import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Deployment } from '@steppe/domain';
import { DEPLOYMENT_WIRE, type GroupDeployment } from '@steppe/domain/internal';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

const WRITES = [
  ['promote', 'promote-deployment'],
  ['pause', 'pause-deployment'],
  ['fail', 'fail-deployment'],
  ['allocation-health', 'set-alloc-health-deployment'],
  ['unblock', 'unblock-deployment'],
] as const;
const TOKENS = {
  reader: 'namespace "default" { policy = "read" }',
  submitter: 'namespace "default" { capabilities = ["submit-job"] }',
  elsewhere: 'namespace "team" { policy = "write" }',
  ...Object.fromEntries(WRITES.map(([, right]) => [right, `namespace "default" { capabilities = ["${right}"] }`])),
};

let agent: SchedulingAgent;
let jobCreateIndex: number;
beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens: TOKENS,
    settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 0 } },
  });
  await agent.put('/v1/jobs', { Job: sampleJob('web') }, 'root');
  jobCreateIndex = (await agent.get<{ readonly CreateIndex: number }>('/v1/job/web', 'root')).CreateIndex;
});
afterAll(() => agent.stop());

const ID = uuidOf(1);
const HEALTHY = uuidOf(21);
const GROUP: GroupDeployment = {
  autoRevert: false,
  autoPromote: false,
  progressDeadlineMs: 60_000,
  requireProgressByMs: 0,
  promoted: false,
  placedCanaries: [],
  desiredCanaries: 0,
  desiredTotal: 1,
  placedAllocs: 1,
  healthyAllocs: 0,
  unhealthyAllocs: 0,
};

/** Writes a running deployment of the job `web` with one allocation. */
async function deploy(changes: Partial<Deployment> = {}): Promise<void> {
  const row = { ...DEPLOYMENT_WIRE.empty, id: ID, namespace: 'default', jobId: 'web', jobCreateIndex };
  const taskGroups = { front: GROUP };
  await agent.state.transact((tx) => tx.put(DEPLOYMENTS, { ...row, status: 'running', taskGroups, ...changes }));
  const allocation = { jobId: 'web', taskGroup: 'front', deploymentId: ID, clientStatus: 'running' as const };
  await agent.placeAllocation({ ...allocation, id: HEALTHY });
}

const write = (name: string, body: object = {}, { id = ID, token = 'root' } = {}) =>
  agent.put(`/v1/deployment/${name}/${id}`, { DeploymentID: id, ...body }, token);

describe('writes to a deployment', () => {
  test.each([
    ['promote', { All: true }, { front: { Promoted: true } }],
    ['pause', { Pause: false }, {}],
    ['allocation-health', { HealthyAllocationIDs: [HEALTHY] }, { front: { HealthyAllocs: 1 } }],
  ])('%s replies with the evaluation that continues from there', async (name, body, TaskGroups) => {
    await deploy();
    const reply = await write(name, body);
    const index = Number(reply.headers.get('x-nomad-index'));
    expect(reply.json()).toEqual({
      EvalID: expect.stringMatching(/^[0-9a-f-]{36}$/),
      EvalCreateIndex: index,
      DeploymentModifyIndex: index,
      RevertedJobVersion: null,
      Index: index,
    });
    const { EvalID } = reply.json() as { readonly EvalID: string };
    expect(await agent.get(`/v1/evaluation/${EvalID}`, 'root')).toMatchObject({
      TriggeredBy: 'deployment-watcher',
      DeploymentID: ID,
    });
    expect(await agent.get(`/v1/deployment/${ID}`, 'root')).toMatchObject({ ModifyIndex: index, TaskGroups });
  });

  test('pause it without an evaluation', async () => {
    await deploy();
    expect((await write('pause', { Pause: true })).json()).toMatchObject({ EvalID: '', EvalCreateIndex: 0 });
    expect(await agent.get(`/v1/deployment/${ID}`, 'root')).toMatchObject({ Status: 'paused' });
  });

  test('fail it without a body, and name the version to which the job returns', async () => {
    await agent.put('/v1/job/web/stable', { JobID: 'web', JobVersion: 0, Stable: true }, 'root');
    const changed = await agent.put('/v1/jobs', { Job: sampleJob('web', { Priority: 70 }) }, 'root');
    const { JobModifyIndex: jobModifyIndex } = changed.json() as { readonly JobModifyIndex: number };
    await deploy({ jobVersion: 1, jobModifyIndex, taskGroups: { front: { ...GROUP, autoRevert: true } } });
    const reply = await agent.put(`/v1/deployment/fail/${ID}`, undefined, 'root');
    expect(reply.json()).toMatchObject({ RevertedJobVersion: 0 });
    expect(await agent.get('/v1/job/web', 'root')).toMatchObject({ Version: 2, Priority: 50, Stable: true });
    expect(await agent.get(`/v1/deployment/${ID}`, 'root')).toMatchObject({
      Status: 'failed',
      StatusDescription: 'Deployment marked as failed - rolling back to job version 0',
    });
  });

  test('unblock it without any effect, because only deployments of several regions are ever blocked', async () => {
    await deploy();
    const before = agent.state.index;
    expect((await write('unblock')).json()).toEqual({
      EvalID: '',
      EvalCreateIndex: 0,
      DeploymentModifyIndex: 0,
      RevertedJobVersion: null,
      Index: 0,
    });
    expect(agent.state.index).toBe(before);
  });

  test.each(['promote', 'pause', 'allocation-health', 'unblock'])('%s requires the id in the body', async (name) => {
    await deploy();
    const path = `/v1/deployment/${name}/${ID}`;
    const missing = await agent.put(path, {}, 'root');
    expect([missing.status, missing.text]).toEqual([400, 'DeploymentID must be specified']);
    const other = await agent.put(path, { DeploymentID: uuidOf(9) }, 'root');
    expect([other.status, other.text]).toEqual([400, 'Deployment ID does not match']);
    expect((await agent.request(path, { token: 'root' })).status).toBe(405);
  });

  test.each(WRITES.map(([name]) => name))('%s requires a deployment', async (name) => {
    const reply = await write(name, { HealthyAllocationIDs: [HEALTHY] }, { id: uuidOf(77) });
    expect([reply.status, reply.text]).toEqual([404, 'deployment not found']);
  });

  test.each([
    ['promote', {}, "can't promote terminal deployment"],
    ['pause', { Pause: true }, "can't pause terminal deployment"],
    ['pause', { Pause: false }, "can't resume terminal deployment"],
    ['fail', {}, "can't fail terminal deployment"],
    ['unblock', {}, "can't unblock terminal deployment"],
    [
      'allocation-health',
      { HealthyAllocationIDs: [HEALTHY] },
      "can't set health of allocations for a terminal deployment",
    ],
  ])('%s %j refuses one that has ended', async (name, body, text) => {
    await deploy({ status: 'successful' });
    const reply = await write(name, body);
    expect([reply.status, reply.text]).toEqual([400, text]);
  });

  test.each([
    ['allocation-health', {}, 'must specify at least one healthy/unhealthy allocation ID'],
    ['allocation-health', { HealthyAllocationIDs: [uuidOf(99)] }, `unknown alloc "${uuidOf(99)}"`],
    ['promote', { Groups: ['none'] }, 'deployment has no task group "none"'],
    ['promote', { All: true }, '1 error occurred:\n\t* Task group "front" has 0/2 healthy allocations'],
    ['pause', { Pause: 'yes' }, 'Request.Pause must be true or false, got "yes"'],
  ])('%s refuses %j', async (name, body, text) => {
    await deploy({ taskGroups: { front: { ...GROUP, desiredCanaries: 2 } } });
    const reply = await write(name, body);
    expect([reply.status, reply.text]).toEqual([400, text]);
  });
});

describe.each(WRITES)('the right to %s', (name, right) => {
  test.each([
    [right, 200],
    ['submitter', 200],
    ['reader', 403],
    ['elsewhere', 403],
  ])('of %s: %i', async (token, status) => {
    await deploy();
    const reply = await write(name, { HealthyAllocationIDs: [HEALTHY] }, { token });
    expect(reply.status).toBe(status);
  });
});
