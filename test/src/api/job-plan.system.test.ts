import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ALLOCATION_WIRE } from '@steppe/domain/internal';
import { NODES } from '@steppe/state/internal';
import {
  nodeOf,
  SAMPLE_TASK,
  sampleJob,
  startSchedulingAgent,
  uuidOf,
  type SchedulingAgent,
} from './scheduling-agent.js';

interface Plan {
  readonly Annotations: {
    readonly DesiredTGUpdates: Readonly<Record<string, Readonly<Record<string, number>>>>;
    readonly PreemptedAllocs: readonly object[] | null;
  };
  readonly FailedTGAllocs: Readonly<Record<string, object>> | null;
  readonly JobModifyIndex: number;
  readonly CreatedEvals: readonly object[] | null;
  readonly Diff: { readonly Type: string; readonly TaskGroups: readonly object[] } | null;
}

const withCount = (id: string, Count: number, task: object = {}) =>
  sampleJob(id, { TaskGroups: [{ Name: 'front', Count, Tasks: [{ ...SAMPLE_TASK, ...task }] }] });

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent();
});
afterAll(() => agent.stop());

const fetchPlan = async (job: object & { readonly ID: string }, Diff = true): Promise<Plan> => {
  const before = agent.jobsIndex();
  const reply = await agent.put(`/v1/job/${job.ID}/plan`, { Job: job, Diff });
  expect([reply.status, reply.status === 200 ? '' : reply.text]).toEqual([200, '']);
  expect(agent.jobsIndex()).toBe(before);
  return reply.json();
};
const updatesOf = ({ Annotations }: Plan) =>
  Object.fromEntries(Object.entries(Annotations.DesiredTGUpdates['front'] ?? {}).filter(([, count]) => count > 0));

describe('job plan', () => {
  test('explains which allocations of a new job cannot be placed without nodes', async () => {
    const plan = await fetchPlan(withCount('new', 3));
    expect(plan).toMatchObject({
      JobModifyIndex: 0,
      FailedTGAllocs: { front: { NodesEvaluated: 0 } },
      CreatedEvals: [{ Status: 'blocked', TriggeredBy: 'queued-allocs' }],
      Diff: { Type: 'Added', ID: 'new', TaskGroups: [{ Type: 'Added', Updates: { create: 3 } }] },
    });
    expect(updatesOf(plan)).toEqual({ Place: 3 });
    expect((await agent.request('/v1/job/new')).status).toBe(404);
  });

  test('shows the effect on running allocations', async () => {
    await agent.state.transact((tx) => tx.put(NODES, nodeOf(uuidOf(1))));
    const written = (await agent.put('/v1/jobs', { Job: withCount('web', 2) })).json() as { JobModifyIndex: number };
    const { JobModifyIndex: index } = written;
    const resources = {
      Tasks: { main: { Cpu: { CpuShares: 100 }, Memory: { MemoryMB: 300 } } },
      Shared: { DiskMB: 300 },
    };
    for (const n of [0, 1]) {
      await agent.placeAllocation({
        allocatedResources: ALLOCATION_WIRE.decode({ AllocatedResources: resources }, 'Allocation').allocatedResources,
        id: uuidOf(10 + n),
        name: `web.front[${n}]`,
        jobId: 'web',
        jobType: 'service',
        taskGroup: 'front',
        nodeId: uuidOf(1),
        clientStatus: 'running',
        jobModifyIndex: index,
      });
    }
    const same = await fetchPlan(withCount('web', 2));
    expect(updatesOf(same)).toEqual({ Ignore: 2 });
    expect(same).toMatchObject({ JobModifyIndex: index, FailedTGAllocs: null, Diff: { Type: 'None' } });

    const more = await fetchPlan(withCount('web', 3));
    // All allocations get the new version; running ones are updated in place.
    expect(updatesOf(more)).toEqual({ Place: 1, InPlaceUpdate: 2 });
    expect(more.Diff).toMatchObject({
      TaskGroups: [
        {
          Type: 'Edited',
          Fields: [{ Name: 'Count', Old: '2', New: '3', Annotations: ['forces create'] }],
          Updates: { create: 1, 'in-place update': 2 },
        },
      ],
    });

    expect(updatesOf(await fetchPlan(withCount('web', 1)))).toEqual({ Stop: 1, InPlaceUpdate: 1 });

    const changed = await fetchPlan(withCount('web', 2, { Env: { A: '1' } }));
    expect(updatesOf(changed)).toEqual({ DestructiveUpdate: 1, Ignore: 1 });
    // The deployment continues the update.
    expect(changed.CreatedEvals).toBeNull();
    expect(changed.Diff).toMatchObject({
      TaskGroups: [{ Tasks: [{ Name: 'main', Type: 'Edited', Annotations: ['forces create/destroy update'] }] }],
    });

    const huge = await fetchPlan(withCount('web', 2, { Resources: { CPU: 99_000, MemoryMB: 100 } }), false);
    expect(updatesOf(huge)).toEqual({ DestructiveUpdate: 1, Ignore: 1 });
    expect(huge).toMatchObject({ Diff: null, FailedTGAllocs: { front: { NodesExhausted: 1 } } });
  });

  test('shows no difference when a job is registered again, as written or as stored', async () => {
    const Scaling = { Type: 'horizontal', Min: 1, Max: 5, Enabled: true, Policy: { cooldown: '1m' } };
    const ScalingPolicies = [{ Type: 'vertical_cpu', Max: 500, Policy: {} }];
    const written = sampleJob('scaled', {
      TaskGroups: [{ Name: 'front', Count: 1, Scaling, Tasks: [{ ...SAMPLE_TASK, ScalingPolicies }] }],
    });
    expect((await agent.put('/v1/jobs', { Job: written })).status).toBe(200);
    const kept = await agent.get<typeof written>('/v1/job/scaled');
    for (const job of [written, kept]) {
      expect((await fetchPlan(job)).Diff).toMatchObject({ Type: 'None', TaskGroups: [{ Type: 'None', Fields: null }] });
    }
  });

  test('counts the nodes of a system job', async () => {
    const job = sampleJob('everywhere', { Type: 'system', TaskGroups: [{ Name: 'front', Tasks: [SAMPLE_TASK] }] });
    expect(updatesOf(await fetchPlan(job))).toEqual({ Place: 1 });
  });

  test('rejects the same jobs as registration', async () => {
    const bad = await agent.put('/v1/job/web/plan', { Job: sampleJob('web', { Type: 'cron' }) });
    expect([bad.status, bad.text]).toEqual([500, '1 error occurred:\n\t* Invalid job type: "cron"\n\n']);
    expect((await agent.put('/v1/job/web/plan', { Job: sampleJob('else') })).text).toBe('Job ID does not match');
  });
});

test('a plan names the allocations that a more important job would evict', async () => {
  const Datacenters = ['small'];
  await agent.state.transact((tx) => tx.put(NODES, nodeOf(uuidOf(9), { datacenter: 'small' })));
  const low = (await agent.put('/v1/jobs', { Job: sampleJob('low', { Priority: 20, Datacenters }) })).json() as {
    JobModifyIndex: number;
  };
  const resources = { Tasks: { main: { Cpu: { CpuShares: 3_000 }, Memory: { MemoryMB: 300 } } } };
  const { allocatedResources } = ALLOCATION_WIRE.decode({ AllocatedResources: resources }, 'Allocation');
  const there = { id: uuidOf(90), name: 'low.front[0]', nodeId: uuidOf(9), jobId: 'low', taskGroup: 'front' };
  await agent.placeAllocation({ ...there, jobModifyIndex: low.JobModifyIndex, allocatedResources });
  const Tasks = [{ ...SAMPLE_TASK, Resources: { CPU: 2_000, MemoryMB: 300 } }];
  const system = { Type: 'system', Priority: 50, Datacenters, TaskGroups: [{ Name: 'front', Tasks }] };
  const plan = await fetchPlan(sampleJob('important', system));
  expect(updatesOf(plan)).toEqual({ Place: 1, Preemptions: 1 });
  expect(plan.Annotations.PreemptedAllocs).toMatchObject([
    { ID: uuidOf(90), JobID: 'low', Name: 'low.front[0]', TaskGroup: 'front', PreemptedByAllocation: '' },
  ]);
  expect((await fetchPlan(sampleJob('modest', { ...system, Priority: 29 }))).Annotations.PreemptedAllocs).toBeNull();
});

test('validating a job reports all errors', async () => {
  const good = await agent.put('/v1/validate/job', { Job: sampleJob('good') });
  expect(good.json()).toEqual({ DriverConfigValidated: true, ValidationErrors: null, Error: '', Warnings: '' });
  const bad = await agent.put('/v1/validate/job', { Job: sampleJob('bad job', { Priority: 500 }) });
  expect(bad.json()).toMatchObject({
    ValidationErrors: ['Job ID contains a space', 'job priority must be between [1, 100]'],
    Error: '2 errors occurred:\n\t* Job ID contains a space\n\t* job priority must be between [1, 100]\n\n',
  });
});

test('validating a job reports everything for which it could not be registered', async () => {
  await agent.put('/v1/jobs', { Job: sampleJob('taken') });
  const Scaling = { Type: 'horizontal', Min: 1, Max: 5, Enabled: true, Policy: {} };
  const errorsOf = async (job: object) =>
    ((await agent.put('/v1/validate/job', { Job: job })).json() as { ValidationErrors: unknown }).ValidationErrors;
  expect(await errorsOf(sampleJob('far', { Region: 'mars' }))).toEqual([
    'job "far" is for region "mars", but this server is in "global"',
  ]);
  expect(await errorsOf(sampleJob('taken', { Type: 'batch' }))).toEqual([
    'cannot update job from type "service" to "batch"',
  ]);
  expect(
    await errorsOf(
      sampleJob('wide', { Type: 'system', TaskGroups: [{ Name: 'front', Scaling, Tasks: [SAMPLE_TASK] }] }),
    ),
  ).toEqual(['Task groups with job type system do not support scaling blocks']);
});

test('answers for a job with as many groups as allowed, and refuses more', async () => {
  const withGroups = (length: number) =>
    sampleJob('wide', { TaskGroups: Array.from({ length }, (_, i) => ({ Name: `g${i}`, Tasks: [SAMPLE_TASK] })) });
  const { Diff } = await fetchPlan(withGroups(1_000));
  expect(Diff?.TaskGroups).toHaveLength(1_000);
  expect(Diff?.TaskGroups[0]).toMatchObject({ Name: 'g0', Type: 'Added', Tasks: [{ Name: 'main', Type: 'Added' }] });
  for (const path of ['/v1/job/wide/plan', '/v1/jobs']) {
    const { status, text } = await agent.put(path, { Job: withGroups(1_001) });
    expect([status, text]).toEqual([
      400,
      "the job has 1001 groups, but the limit is 1000: raise a group's count instead, or split the job",
    ]);
  }
});

test.each([
  [257, 'Job.TaskGroups[0] has more than 256 tasks'],
  [260_000, 'its JSON has more than 500000 values'],
])('refuses a group of %i tasks on every path', async (length, problem) => {
  const Tasks = Array.from({ length }, () => ({ Name: 't', Driver: 'x' }));
  const Job = sampleJob('tall', { TaskGroups: [{ Name: 'g', Tasks }] });
  for (const path of ['/v1/job/tall/plan', '/v1/job/tall', '/v1/jobs']) {
    expect(await agent.put(path, { Job })).toMatchObject({ status: 400, text: `the job is too large: ${problem}` });
  }
  const { status, text } = await agent.put('/v1/validate/job', { Job });
  expect(status).toBe(200);
  expect(JSON.parse(text)).toMatchObject({ ValidationErrors: [`the job is too large: ${problem}`] });
});

test('refuses a job file that generates too many tasks', async () => {
  const tasks = 'dynamic "task" {\n for_each = range(257)\n labels = ["t${task.key}"]\n content {}\n}';
  const { status, text } = await agent.put('/v1/jobs/parse', { JobHCL: `job "j" {\n group "g" {\n ${tasks}\n}\n}` });
  expect([status, text]).toEqual([400, expect.stringContaining('has more than 256 tasks')]);
});

test('refuses a job that no node could receive', async () => {
  const Templates = [{ DestPath: 'a', EmbeddedTmpl: 'a'.repeat(4 * 1_024 * 1_024) }];
  const Job = sampleJob('bulky', { TaskGroups: [{ Name: 'g', Tasks: [{ ...SAMPLE_TASK, Templates }] }] });
  expect((await agent.put('/v1/jobs', { Job })).text).toContain(
    'exceeds 4194304 bytes, the most that a node can receive',
  );
});
