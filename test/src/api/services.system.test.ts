import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask, type RunningAlloc } from './running-job.js';
import { sampleJob } from './scheduling-agent.js';

interface Instance {
  readonly ID: string;
  readonly ServiceName: string;
  readonly Address: string;
  readonly Port: number;
  readonly Tags: readonly string[];
  readonly AllocID: string;
}

let agent: TestAgent;
beforeAll(async () => {
  agent = await startDevAgent({
    modules: [realTasksModule],
    tokens: { reader: 'namespace "default" { policy = "read" }', stranger: 'namespace "other" { policy = "read" }' },
  });
});
afterAll(() => agent.stop());

const get = (path: string, token = 'root') => agent.request(path, { token });

/** Waits until a service has this number of instances. */
async function instances(name: string, count: number): Promise<readonly Instance[]> {
  for (let index = '0'; ; ) {
    const reply = await get(`/v1/service/${name}?index=${index}&wait=10s`);
    const found = reply.json() as readonly Instance[];
    if (found.length === count) return found;
    index = reply.headers.get('x-nomad-index') ?? '0';
  }
}

const WAITING = 'exec sleep 600';

test('services of groups and tasks are registered while they run', async () => {
  const main = shellTask('main', WAITING, { Services: [{ Meta: { a: 'b' } }] });
  await runJob(agent, 'shop', [main], {
    Name: 'front',
    Count: 2,
    Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
    Services: [{ Name: 'shop-web', PortLabel: 'http', Tags: ['i-${NOMAD_ALLOC_INDEX}', 'v1'] }],
  });
  const found = await instances('shop-web', 2);
  expect(new Set(found.map(({ Tags }) => Tags.join()))).toEqual(new Set(['i-0,v1', 'i-1,v1']));
  const [first] = found;
  expect(first?.ID).toBe(`_nomad-task-${first?.AllocID}-group-front-shop-web-http`);
  expect(first?.Port).toBeGreaterThan(0);
  const own = await instances('shop-front-main', 2);
  expect(own[0]).toMatchObject({ Port: 0, Address: expect.stringMatching(/./), Tags: [], Meta: { a: 'b' } });

  expect((await get('/v1/services', 'reader')).json()).toEqual([
    {
      Namespace: 'default',
      Services: [
        { ServiceName: 'shop-front-main', Tags: [] },
        { ServiceName: 'shop-web', Tags: expect.arrayContaining(['i-0', 'i-1', 'v1']) },
      ],
    },
  ]);
  expect((await get('/v1/services?namespace=*', 'stranger')).json()).toEqual([]);
  expect((await get('/v1/service/shop-web', 'stranger')).status).toBe(403);
  expect((await get('/v1/job/shop/services')).json()).toHaveLength(4);
  expect((await get('/v1/service/shop-web?filter=Tags+contains+"i-1"')).json()).toHaveLength(1);
  const chosen = (await get('/v1/service/shop-web?choose=1|k')).json() as readonly Instance[];
  expect((await get('/v1/service/shop-web?choose=1|k')).json()).toEqual(chosen);
  expect(chosen).toHaveLength(1);
  expect((await get('/v1/service/shop-web?choose=1')).status).toBe(400);

  const deleted = await agent.request(`/v1/service/shop-web/${first?.ID}`, { method: 'DELETE', token: 'root' });
  expect(deleted.status).toBe(200);
  expect(await instances('shop-web', 1)).toHaveLength(1);

  await agent.request('/v1/job/shop', { method: 'DELETE', token: 'root' });
  expect(await instances('shop-web', 0)).toEqual([]);
  expect(await instances('shop-front-main', 0)).toEqual([]);
  expect((await get('/v1/services')).json()).toEqual([]);
});

test('checks report what they see, and decide about the health of their allocation', async () => {
  const checks = [
    { Name: 'agent', Type: 'http', Path: '/v1/agent/health?type=client', Interval: 1e9, Timeout: 60e9 },
    { Name: 'nobody', Type: 'tcp', PortLabel: 'empty', Interval: 1e9, Timeout: 60e9, OnUpdate: 'ignore' },
  ];
  const { port } = new URL(agent.url);
  const { ID } = await runJob(agent, 'checked', [shellTask('main', WAITING)], {
    Migrate: { MinHealthyTime: 1e9, HealthyDeadline: 120e9 },
    Networks: [{ DynamicPorts: [{ Label: 'empty' }] }],
    Services: [{ Name: 'agent', Address: '127.0.0.1', PortLabel: port, Provider: 'nomad', Checks: checks }],
  });
  await eventually(async () => {
    const found = (await get(`/v1/allocation/${ID}/checks`)).json() as Readonly<Record<string, object>>;
    expect(Object.values(found)).toEqual(
      expect.arrayContaining([
        expect.objectContaining({
          Check: 'agent',
          Group: 'checked.g[0]',
          Mode: 'healthiness',
          Output: 'nomad: http ok',
          Service: 'agent',
          Status: 'success',
          StatusCode: 200,
        }),
        expect.objectContaining({ Check: 'nobody', Mode: 'readiness', Status: 'failure' }),
      ]),
    );
  });
  await eventually(async () => {
    const alloc = (await get(`/v1/allocation/${ID}`)).json();
    expect(alloc).toMatchObject({ DeploymentStatus: { Healthy: true } });
  });
  await agent.request('/v1/job/checked', { method: 'DELETE', token: 'root' });
});

test('scripts check a service as soon as its task runs, however long their interval is', async () => {
  const script = (Name: string) => ({
    Name,
    Type: 'script',
    Command: '/bin/sh',
    Args: ['-c', 'echo seen by $NOMAD_TASK_NAME'],
    Interval: 3600e9,
    Timeout: 120e9,
  });
  const main = shellTask('main', WAITING, { Services: [{ Name: 'own', Checks: [script('task')] }] });
  const { ID } = await runJob(agent, 'scripts', [main], {
    Services: [{ Name: 'shared', TaskName: 'main', Checks: [script('group')] }],
  });
  await eventually(async () => {
    const found = (await get(`/v1/client/allocation/${ID}/checks`)).json() as Readonly<Record<string, object>>;
    const result = { Status: 'success', Output: 'seen by main\n' };
    expect(Object.values(found)).toEqual([expect.objectContaining(result), expect.objectContaining(result)]);
  });
  await agent.request('/v1/job/scripts', { method: 'DELETE', token: 'root' });
});

test('a service without a usable port fails its allocation with the reason', async () => {
  const group = {
    Name: 'g',
    RestartPolicy: { Attempts: 0, Mode: 'fail' },
    ReschedulePolicy: { Attempts: 0, Unlimited: false },
    Services: [{ Name: 'lost', PortLabel: 'nowhere', Provider: 'nomad' }],
    Tasks: [shellTask('main', WAITING)],
  };
  const body = JSON.stringify({ Job: sampleJob('lost', { TaskGroups: [group] }) });
  await agent.request('/v1/jobs', { method: 'PUT', token: 'root', body });
  await eventually(async () => {
    const [alloc] = (await get('/v1/job/lost/allocations')).json() as readonly RunningAlloc[];
    expect(alloc?.TaskStates['main']?.Events.at(-1)).toMatchObject({
      Type: 'Setup Failure',
      DisplayMessage:
        'failed to setup alloc: pre-run hook "group_services" failed: unable to get address for service "lost": ' +
        'invalid port "nowhere": port label not found',
    });
  });
  await agent.request('/v1/job/lost', { method: 'DELETE', token: 'root' });
});
