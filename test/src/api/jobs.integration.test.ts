import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { JOB_WIRE, type JobDiff } from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS } from '@steppe/state';
import { SCHEDULER_CONFIGURATION } from '@steppe/state/internal';
import {
  SAMPLE_GROUP,
  SAMPLE_TASK,
  sampleJob,
  startSchedulingAgent,
  uuidOf,
  type SchedulingAgent,
} from './scheduling-agent.js';

interface Written {
  readonly EvalID: string;
  readonly EvalCreateIndex: number;
  readonly JobModifyIndex: number;
}
interface Eval {
  readonly ID: string;
  readonly Type: string;
  readonly TriggeredBy: string;
  readonly Status: string;
  readonly Priority: number;
  readonly JobModifyIndex: number;
}
interface JobShape {
  readonly ID: string;
  readonly Version: number;
  readonly Stop: boolean;
  readonly Status: string;
  readonly JobModifyIndex: number;
  readonly CreateIndex: number;
  readonly TaskGroups: readonly { readonly Name: string; readonly Count: number }[];
}

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent();
});
afterAll(() => agent.stop());

const register = async (job: object, rest: object = {}): Promise<Written> => {
  const reply = await agent.put('/v1/jobs', { Job: job, ...rest });
  expect([reply.status, reply.status === 200 ? '' : reply.text]).toEqual([200, '']);
  return reply.json();
};
const fetchEval = ({ EvalID }: Written): Promise<Eval> => agent.get(`/v1/evaluation/${EvalID}`);

describe('registering a job', () => {
  test('stores the job with all defaults, and its evaluation, in the same write', async () => {
    const reply = await agent.put('/v1/jobs', { Job: sampleJob('web') });
    const written = reply.json() as Written;
    expect(reply.headers.get('x-nomad-index')).toBe(`${written.JobModifyIndex}`);
    expect(written.EvalCreateIndex).toBe(written.JobModifyIndex);
    expect(await fetchEval(written)).toMatchObject({
      JobID: 'web',
      Type: 'service',
      TriggeredBy: 'job-register',
      Status: 'pending',
      Priority: 50,
      Namespace: 'default',
      JobModifyIndex: written.JobModifyIndex,
    });
    expect(await agent.get('/v1/job/web')).toMatchObject({
      ID: 'web',
      Name: 'web',
      Namespace: 'default',
      NodePool: 'default',
      Type: 'service',
      Priority: 50,
      Datacenters: ['*'],
      Status: 'pending',
      Stop: false,
      Version: 0,
      JobModifyIndex: written.JobModifyIndex,
    });
  });

  test('without changes creates an evaluation but no new version', async () => {
    const first = await register(sampleJob('same'));
    const second = await register(sampleJob('same'));
    expect(second.JobModifyIndex).toBe(first.JobModifyIndex);
    expect(second.EvalID).not.toBe(first.EvalID);
    expect(second.EvalCreateIndex).toBeGreaterThan(first.EvalCreateIndex);
    expect(await agent.get<JobShape>('/v1/job/same')).toMatchObject({ Version: 0 });
    const third = await register(sampleJob('same', { Priority: 70 }), { EvalPriority: 80 });
    expect(third.JobModifyIndex).toBeGreaterThan(first.JobModifyIndex);
    expect(await fetchEval(third)).toMatchObject({ Priority: 80 });
    const { Versions } = await agent.get<{ Versions: readonly JobShape[] }>('/v1/job/same/versions');
    expect(Versions.map(({ Version }) => Version)).toEqual([1, 0]);
    expect(new Set(Versions.map(({ CreateIndex }) => CreateIndex)).size).toBe(1);
  });

  test('stores parts that Steppe does not support, and warns about their effect', async () => {
    const tasks = [{ ...SAMPLE_TASK, Consul: { Cluster: 'default' } }];
    const volumes = { data: { Name: 'data', Type: 'host', Source: 'shared' } };
    const Job = sampleJob('ahead', {
      TaskGroups: [{ ...SAMPLE_GROUP, Volumes: volumes, Tasks: tasks }],
      UI: { Description: 'b' },
    });
    const Warnings =
      '1 warning:\n\n* The job is stored in full, but uses features that Steppe does not support yet. ' +
      'Tasks start without: consul (task "main").';
    for (const path of ['/v1/validate/job', '/v1/job/ahead/plan', '/v1/jobs']) {
      const reply = await agent.put(path, { Job });
      expect([reply.status, reply.json()]).toMatchObject([200, { Warnings }]);
    }
    expect(await agent.get('/v1/job/ahead')).toMatchObject({
      UI: { Description: 'b' },
      TaskGroups: [{ Volumes: volumes, Tasks: [{ Consul: { Cluster: 'default' } }] }],
    });
  });

  test.each([
    ['periodic', { Periodic: { Specs: ['@daily'] } }],
    ['parameterized', { ParameterizedJob: { Payload: 'required' } }],
  ])('stores a %s job, and starts only what is launched from it', async (kind, launches) => {
    const Job = sampleJob(kind, { Type: 'batch', ...launches });
    const reply = await agent.put('/v1/jobs', { Job });
    expect(reply.json()).toMatchObject({ EvalID: '', EvalCreateIndex: 0, Warnings: '' });
    expect(await agent.get(`/v1/job/${kind}`)).toMatchObject({ Status: 'running', ...launches });
    expect(await agent.get(`/v1/job/${kind}/evaluations`)).toEqual([]);
    const evaluated = await agent.put(`/v1/job/${kind}/evaluate`, { JobID: kind });
    expect([evaluated.status, evaluated.text]).toEqual([500, `can't evaluate ${kind} job`]);
    const stopped = await agent.request(`/v1/job/${kind}`, { method: 'DELETE' });
    expect(stopped.json()).toMatchObject({ EvalID: '', EvalCreateIndex: expect.any(Number) });
    expect(await agent.get(`/v1/job/${kind}`)).toMatchObject({ Status: 'dead', Stop: true });
  });

  test('with the JSON returned by the API creates no new version', async () => {
    const Networks = [{ Mode: 'host', DynamicPorts: [{ Label: 'http' }] }];
    const tasks = [{ ...SAMPLE_TASK, KillSignal: 'SIGINT', Services: [{ Provider: 'nomad', PortLabel: 'http' }] }];
    await register(
      sampleJob('back', { TaskGroups: [{ ...SAMPLE_GROUP, Networks, Tasks: tasks, Scaling: { Max: 5 } }] }),
    );
    const read = await agent.get<JobShape>('/v1/job/back');
    await register(read);
    expect(await agent.get<JobShape>('/v1/job/back')).toEqual(read);
  });

  test('creates no new version of a job stored by an earlier version of Steppe', async () => {
    const key = { namespace: 'default', id: 'kept' };
    const TaskGroups = [SAMPLE_GROUP];
    const [group] = TaskGroups;
    // Without the fields that were added since.
    const job = JOB_WIRE.decode(
      {
        ...sampleJob('kept', { Name: 'kept', Type: 'service', Region: 'global', Namespace: 'default', Priority: 50 }),
        Datacenters: ['*'],
        NodePool: 'default',
        TaskGroups: [{ ...group, Networks: [{ Mode: 'host', DynamicPorts: [{ Label: 'http' }] }] }],
      },
      'Job',
    );
    await agent.state.transact((tx) => {
      tx.put(JOB_VERSIONS, job);
      tx.put(JOBS, { ...key, version: 0, status: 'pending' });
    });
    await register(
      sampleJob('kept', { TaskGroups: [{ ...group, Networks: [{ DynamicPorts: [{ Label: 'http' }] }] }] }),
    );
    expect(await agent.get<JobShape>('/v1/job/kept')).toMatchObject({ Version: 0 });
  });

  test('can require the current modify index', async () => {
    const enforce = (index: number, id = 'enforced') =>
      agent.put('/v1/jobs', { Job: sampleJob(id), EnforceIndex: true, JobModifyIndex: index });
    expect((await enforce(7)).text).toBe('Enforcing job modify index 7: job does not exist');
    const created = await enforce(0);
    const { JobModifyIndex: index } = created.json() as Written;
    expect(created.status).toBe(200);
    const exists = await enforce(0);
    expect([exists.status, exists.text]).toEqual([500, 'Enforcing job modify index 0: job already exists']);
    expect((await enforce(1)).text).toBe(
      `Enforcing job modify index 1: job exists with conflicting job modify index: ${index}`,
    );
    expect((await enforce(index)).status).toBe(200);
  });

  test('can preserve the counts of groups', async () => {
    await register(sampleJob('counted', { TaskGroups: [{ ...SAMPLE_GROUP, Count: 5 }] }));
    await register(sampleJob('counted', { Priority: 60 }), { PreserveCounts: true });
    expect(await agent.get<JobShape>('/v1/job/counted')).toMatchObject({ Version: 1, TaskGroups: [{ Count: 5 }] });
  });

  test('can preserve the resources of tasks', async () => {
    const withCpu = (CPU: number) =>
      sampleJob('sized', {
        TaskGroups: [{ ...SAMPLE_GROUP, Count: 1, Tasks: [{ ...SAMPLE_TASK, Resources: { CPU, MemoryMB: 20 } }] }],
      });
    await register(withCpu(200));
    await register(withCpu(400), { PreserveResources: true });
    expect(await agent.get('/v1/job/sized')).toMatchObject({
      Version: 0,
      TaskGroups: [{ Tasks: [{ Resources: { CPU: 200 } }] }],
    });
    await register(withCpu(400));
    const { Diffs } = await agent.get<{ Diffs: readonly object[] }>('/v1/job/sized/versions?diffs=true');
    expect(Diffs).toMatchObject([
      { Type: 'Edited', TaskGroups: [{ Tasks: [{ Objects: [{ Name: 'Resources', Type: 'Edited' }] }] }] },
    ]);
  });

  test.each([
    [{}, 400, 'Job must be specified'],
    [{ Job: { Name: 'x' } }, 400, "Job ID hasn't been provided"],
    [{ Job: sampleJob('bad', { Type: 'cron' }) }, 500, '1 error occurred:\n\t* Invalid job type: "cron"\n\n'],
    [{ Job: sampleJob('bad', { Priority: 'high' }) }, 400, 'Job.Priority must be an integer, got "high"'],
    [{ Job: sampleJob('bad', { TaskGroups: [null] }) }, 400, 'Job.TaskGroups[0] must be an object, got null'],
    [
      {
        Job: sampleJob('bad', {
          Type: 'system',
          TaskGroups: [{ ...SAMPLE_GROUP, Scaling: { Max: 1 } }],
        }),
      },
      400,
      'Task groups with job type system do not support scaling blocks',
    ],
    [
      { Job: sampleJob('bad', { Namespace: 'nowhere' }) },
      500,
      '1 error occurred:\n\t* job "bad" is in nonexistent namespace "nowhere"\n\n',
    ],
    [
      { Job: sampleJob('bad', { NodePool: 'gpu' }) },
      500,
      '1 error occurred:\n\t* job "bad" is in nonexistent node pool "gpu"\n\n',
    ],
    [
      { Job: sampleJob('bad', { Region: 'mars' }) },
      500,
      '1 error occurred:\n\t* job "bad" is for region "mars", but this server is in "global"\n\n',
    ],
    [
      { Job: sampleJob('bad', { TaskGroups: [{ ...SAMPLE_GROUP, Count: 50_001 }] }) },
      500,
      '1 error occurred:\n\t* total count was greater than configured job_max_count: 50001 > 50000\n\n',
    ],
    [{ Job: sampleJob('bad'), EvalPriority: 101 }, 400, 'Eval priority must be between 1 and 100 inclusively'],
  ])('rejects an invalid job with the reason: %#', async (body, status, text) => {
    const reply = await agent.put('/v1/jobs', body);
    expect([reply.status, reply.text]).toEqual([status, text]);
    expect((await agent.request('/v1/job/bad')).status).toBe(404);
  });

  test('requires the id in the path, which may contain slashes, encoded or not', async () => {
    expect((await agent.put('/v1/job/other', { Job: sampleJob('team/api') })).text).toBe('Job ID does not match name');
    for (const path of ['/v1/job/team/api', '/v1/job/team%2Fapi']) {
      expect((await agent.put(path, { Job: sampleJob('team/api') })).status).toBe(200);
      expect(await agent.get<JobShape>(path)).toMatchObject({ ID: 'team/api' });
      expect(await agent.get<readonly Eval[]>(`${path}/evaluations`)).not.toEqual([]);
    }
  });

  test('is limited to management tokens if the region is configured that way', async () => {
    const guarded = await startSchedulingAgent({ tokens: { dev: 'namespace "default" { policy = "write" }' } });
    await guarded.state.transact((tx) =>
      tx.put(SCHEDULER_CONFIGURATION, { ...DEFAULT_SCHEDULER_CONFIGURATION, rejectJobRegistration: true }),
    );
    const refused = await guarded.put('/v1/jobs', { Job: sampleJob('web') }, 'dev');
    expect([refused.status, refused.text]).toEqual([
      403,
      'Job registration, dispatch, and scale are disabled by the scheduler configuration',
    ]);
    expect((await guarded.put('/v1/jobs', { Job: sampleJob('web') }, 'root')).status).toBe(200);
    const scaled = await guarded.put('/v1/job/web/scale', { Count: 3, Target: { Group: 'front' } }, 'dev');
    expect(scaled.status).toBe(403);
    await guarded.stop();
  });
});

describe('the source of a job', () => {
  test('is stored with its version and deleted with the job', async () => {
    const submission = { Source: 'job "told" {}', Format: 'hcl2', VariableFlags: { a: 'b' }, Variables: '' };
    await register(sampleJob('written'), { Submission: submission });
    expect(await agent.get('/v1/job/written/submission?version=0')).toMatchObject({
      ...submission,
      Namespace: 'default',
      JobID: 'written',
      Version: 0,
    });
    const missing = await agent.request('/v1/job/written/submission?version=1');
    expect([missing.status, missing.text]).toEqual([404, 'job source not found']);
    await agent.request('/v1/job/written?purge=true', { method: 'DELETE' });
    expect((await agent.request('/v1/job/written/submission?version=0')).status).toBe(404);
  });

  test('is kept by later versions, and returns with an earlier one', async () => {
    const sourceOf = async (version: number) =>
      (await agent.get<{ Source: string }>(`/v1/job/sourced/submission?version=${version}`)).Source;
    await register(sampleJob('sourced'), { Submission: { Source: 'first', Format: 'hcl2' } });
    await register(sampleJob('sourced', { Priority: 51 }), { Submission: { Source: 'second', Format: 'hcl2' } });
    await agent.request('/v1/job/sourced', { method: 'DELETE' });
    await agent.put('/v1/job/sourced/scale', { Count: 4, Target: { Group: 'front' } });
    await register(sampleJob('sourced', { Priority: 52 }));
    await agent.put('/v1/job/sourced/revert', { JobID: 'sourced', JobVersion: 0 });
    expect(await Promise.all([0, 1, 2, 3, 4, 5].map(sourceOf))).toEqual([
      'first',
      'second',
      'second',
      'second',
      'second',
      'first',
    ]);
  });

  test('is omitted if it is too large, and the job is registered without it', async () => {
    const submission = { Source: 'a'.repeat(1_200_000), Format: 'hcl2' };
    const reply = await agent.put('/v1/jobs', { Job: sampleJob('long'), Submission: submission });
    expect(reply.json()).toMatchObject({
      Warnings: '1 warning:\n\n* job source size of 1.2 MB exceeds maximum of 1.0 MB and will be discarded',
    });
    expect((await agent.request('/v1/job/long/submission?version=0')).status).toBe(404);
    const wrong = await agent.request('/v1/job/long/submission?version=new');
    expect([wrong.status, wrong.text]).toEqual([400, 'Unable to parse job submission version parameter']);
  });

  test('is converted to JSON, with defaults on request', async () => {
    const JobHCL =
      'variable "n" {}\njob "hcl" {\n group "g" {\n task "t" { driver = "raw_exec" }\n meta { n = var.n }\n }\n}';
    const Variables = 'n = 1';
    const plain = await agent.put('/v1/jobs/parse', { JobHCL, Variables });
    expect(plain.json()).toMatchObject({ ID: 'hcl', Type: null, TaskGroups: [{ Name: 'g', Count: null }] });
    const filled = await agent.put('/v1/jobs/parse?pretty', { JobHCL, Variables, Canonicalize: true });
    expect(filled.headers.get('content-type')).toBe('application/json');
    expect(filled.text).toContain('\n    "ID": "hcl",\n');
    expect(filled.json()).toMatchObject({ Type: 'service', TaskGroups: [{ Count: 1, Meta: { n: '1' } }] });
    await register(filled.json());
    const wrong = await agent.put('/v1/jobs/parse', { JobHCL: 'job "hcl" {\n cuont = 1\n}' });
    expect([wrong.status, wrong.text]).toEqual([
      400,
      'Failed to parse job: input.hcl:2,2-7: Unsupported argument; An argument named "cuont" is not expected here.',
    ]);
    expect((await agent.put('/v1/jobs/parse', {})).text).toBe('Job spec is empty');
    const large = await agent.put('/v1/jobs/parse', { JobHCL, Variables: ' '.repeat(2 * 1_024 * 1_024) });
    expect([large.status, large.text]).toEqual([
      413,
      'the job is too large: its source and variables together exceed 2 MiB',
    ]);
  });
});

test('rejects a job that is too large and explains the limit', async () => {
  const reply = await agent.put('/v1/jobs', {
    Job: sampleJob('large', { Meta: { text: 'x'.repeat(8 * 1_024 * 1_024) } }),
  });
  expect([reply.status, reply.text]).toEqual([
    413,
    'the job is too large: its JSON, including the submitted source, exceeds 8 MiB',
  ]);
});

describe('stopping a job', () => {
  test('marks it as stopped and creates an evaluation that stops its allocations', async () => {
    const { JobModifyIndex } = await register(sampleJob('batch', { Type: 'batch', Priority: 30 }));
    const stopped = (await agent.request('/v1/job/batch?eval_priority=90', { method: 'DELETE' })).json() as Written;
    expect(stopped.JobModifyIndex).toBeGreaterThan(JobModifyIndex);
    expect(await fetchEval(stopped)).toMatchObject({ Type: 'service', TriggeredBy: 'job-deregister', Priority: 90 });
    expect(await agent.get<JobShape>('/v1/job/batch')).toMatchObject({ Stop: true, Version: 1 });
    // Registering the job again starts it.
    await register(sampleJob('batch', { Type: 'batch', Priority: 30 }));
    expect(await agent.get<JobShape>('/v1/job/batch')).toMatchObject({ Stop: false, Version: 2 });
  });

  test('with purge deletes the job and its allocations, but not its evaluations', async () => {
    const { JobModifyIndex: jobModifyIndex } = await register(sampleJob('purged'));
    const alloc = { jobId: 'purged', taskGroup: 'front', jobModifyIndex } as const;
    await agent.placeAllocation({ ...alloc, id: uuidOf(21), clientStatus: 'running' });
    await agent.placeAllocation({ ...alloc, id: uuidOf(22), clientStatus: 'complete' });
    const purged = (await agent.request('/v1/job/purged?purge=true', { method: 'DELETE' })).json() as Written;
    expect((await agent.request('/v1/job/purged')).text).toBe('job not found');
    for (const id of [uuidOf(21), uuidOf(22)]) {
      expect((await agent.request(`/v1/allocation/${id}`)).text).toBe('alloc not found');
    }
    expect(await agent.get<readonly Eval[]>('/v1/job/purged/evaluations')).toMatchObject([
      { TriggeredBy: 'job-register' },
      { TriggeredBy: 'job-deregister', ID: purged.EvalID },
    ]);
  });

  test('writes nothing for an unknown job', async () => {
    const before = agent.jobsIndex();
    const reply = await agent.request('/v1/job/nobody', { method: 'DELETE' });
    expect(reply.json()).toMatchObject({ EvalID: '', EvalCreateIndex: 0, JobModifyIndex: 0 });
    expect(agent.jobsIndex()).toBe(before);
    const bad = await agent.request('/v1/job/nobody?purge=maybe', { method: 'DELETE' });
    expect([bad.status, bad.text]).toEqual([400, 'Failed to parse value of "purge" (maybe) as a bool']);
  });

  test.each([
    ['DELETE', 'versions/v1/tag', 404],
    ['DELETE', 'tag', 404],
    ['DELETE', 'action', 405],
    ['DELETE', 'dispatch', 405],
    ['DELETE', 'summary', 405],
  ])('is not what %s …/%s does: %i', async (method, path, status) => {
    await register(sampleJob('below'));
    const before = agent.jobsIndex();
    expect((await agent.request(`/v1/job/below/${path}`, { method })).status).toBe(status);
    expect(agent.jobsIndex()).toBe(before);
  });

  test('can stop its tasks without the shutdown delay', async () => {
    const { JobModifyIndex } = await register(sampleJob('hurried'));
    const { id } = await agent.placeAllocation({
      id: uuidOf(1),
      jobId: 'hurried',
      taskGroup: 'front',
      clientStatus: 'running',
      jobModifyIndex: JobModifyIndex,
    });
    await agent.request('/v1/job/hurried?no_shutdown_delay=true', { method: 'DELETE' });
    expect(await agent.get(`/v1/allocation/${id}`)).toMatchObject({ DesiredTransition: { NoShutdownDelay: true } });
  });
});

describe('changing a job', () => {
  test('scaling creates a version with the new count', async () => {
    await register(sampleJob('scaled'));
    const written = (
      await agent.put('/v1/job/scaled/scale', { Count: 4, Target: { Namespace: 'default', Group: 'front' } })
    ).json() as Written;
    expect(await fetchEval(written)).toMatchObject({ TriggeredBy: 'job-scaling' });
    expect(await agent.get('/v1/job/scaled/scale')).toMatchObject({
      JobID: 'scaled',
      JobStopped: false,
      TaskGroups: { front: { Desired: 4, Placed: 0 } },
    });
    const told = (
      await agent.put('/v1/job/scaled/scale', { Error: true, Message: 'no', Target: { Group: 'front' } })
    ).json() as Written;
    expect([told.EvalID, told.JobModifyIndex]).toEqual(['', written.JobModifyIndex]);
  });

  test('stores the messages of the scalings of a group, newest first, until the job is purged', async () => {
    const { JobModifyIndex } = await register(sampleJob('told'));
    const eventsOf = async (group: string) => {
      const status = await agent.get<{ TaskGroups: Record<string, { Events: readonly object[] | null }> }>(
        '/v1/job/told/scale',
      );
      return status.TaskGroups[group]?.Events;
    };
    expect(await eventsOf('front')).toBeNull();
    const before = Date.now();
    const meta = { metric: 'load', value: 1.5, ['__proto__']: 'as any' };
    const body = { Count: 3, Message: 'busy', Meta: meta, Target: { Job: 'told', Group: 'front' }, JobModifyIndex };
    const up = (await agent.put('/v1/job/told/scale', body)).json() as Written;
    await agent.put('/v1/job/told/scale', { Error: true, Message: 'cannot', Target: { Group: 'front' } });
    const [failed, scaled] = (await eventsOf('front')) as readonly Record<'Time' | 'CreateIndex', number>[];
    expect(scaled).toEqual({
      Count: 3,
      PreviousCount: 2,
      Error: false,
      Message: 'busy',
      Meta: meta,
      EvalID: up.EvalID,
      Time: expect.any(Number),
      CreateIndex: up.JobModifyIndex,
    });
    expect(failed).toMatchObject({
      Count: null,
      PreviousCount: 3,
      Error: true,
      Message: 'cannot',
      Meta: null,
      EvalID: null,
    });
    expect((scaled?.Time ?? 0) / 1e6).toBeGreaterThanOrEqual(before);
    expect(failed?.CreateIndex).toBeGreaterThan(up.JobModifyIndex);

    const late = await agent.put('/v1/job/told/scale', body);
    expect([late.status, late.text]).toEqual([
      500,
      `Enforcing job modify index ${JobModifyIndex}: job exists with conflicting job modify index: ${up.JobModifyIndex}`,
    ]);
    await agent.request('/v1/job/told?purge=true', { method: 'DELETE' });
    await register(sampleJob('told'));
    expect(await eventsOf('front')).toBeNull();
  });

  test.each([
    [{ Count: 1 }, 400, 'missing task group name for scaling action'],
    [{ Count: -1, Target: { Group: 'front' } }, 400, "scaling action count can't be negative"],
    [
      { Count: 1, Error: true, Target: { Group: 'front' } },
      400,
      'scaling action should not contain count if error is true',
    ],
    [
      { Count: 1, Message: 'm'.repeat(17_000), Target: { Group: 'front' } },
      400,
      'Message and Meta total 17038 bytes, but the limit is 16384',
    ],
    [{ Count: 1, Target: { Group: 'back' } }, 400, 'task group "back" specified for scaling does not exist in job'],
    [{ Count: 1, Target: { Group: 'front', Namespace: 'other' } }, 400, 'namespace in payload did not match header'],
  ])('rejects an invalid scaling with the reason: %#', async (body, status, text) => {
    await register(sampleJob('scaled-badly'));
    const reply = await agent.put('/v1/job/scaled-badly/scale', body);
    expect([reply.status, reply.text]).toEqual([status, text]);
  });

  test('reverting registers an older version again', async () => {
    await register(sampleJob('reverted', { Priority: 40 }));
    await register(sampleJob('reverted', { Priority: 60 }));
    const revert = (body: object) => agent.put('/v1/job/reverted/revert', { JobID: 'reverted', ...body });
    expect((await revert({ JobVersion: 1 })).text).toBe("can't revert to current version");
    expect((await revert({ JobVersion: 9 })).text).toBe('job "reverted" in namespace "default" at version 9 not found');
    expect((await revert({ JobVersion: 0, EnforcePriorVersion: 0 })).text).toBe(
      'Current job has version 1; enforcing version 0',
    );
    expect((await revert({ JobVersion: 0, EnforcePriorVersion: 1 })).status).toBe(200);
    expect(await agent.get('/v1/job/reverted')).toMatchObject({ Version: 2, Priority: 40 });
  });

  test('versions are compared with the one before, or all with one that the request names', async () => {
    for (const Priority of [40, 50, 60]) await register(sampleJob('compared', { Priority }));
    const changes = async (query: string) => {
      const path = `/v1/job/compared/versions?${query}`;
      const { Diffs } = await agent.get<{ readonly Diffs: readonly JobDiff[] | null }>(path);
      return Diffs?.map(({ Fields }) => Fields?.map(({ Old, New }) => `${Old} → ${New}`).join() ?? '');
    };
    expect(await changes('diffs=true')).toEqual(['50 → 60', '40 → 50']);
    expect(await changes('diffs=true&diff_version=0')).toEqual(['40 → 60', '40 → 50', '']);
    expect(await changes('diff_version=0')).toBeUndefined();
  });

  test.each([
    ['diffs=maybe', 400, 'Failed to parse value of "diffs" (maybe) as a bool'],
    ['diff_version=-1', 400, 'Failed to parse value of "diff_version" (-1) as a uint64'],
    ['diffs=true&diff_version=9', 404, 'version 9 not found'],
    ['diffs=true&diff_version=0&diff_tag=none', 404, 'tag "none" not found'],
  ])('versions are not compared by %s', async (query, status, text) => {
    await register(sampleJob('incomparable'));
    const reply = await agent.request(`/v1/job/incomparable/versions?${query}`);
    expect([reply.status, reply.text]).toEqual([status, text]);
  });

  test('a forced evaluation can also replace failed allocations', async () => {
    const { JobModifyIndex } = await register(sampleJob('evaluated'));
    const { id } = await agent.placeAllocation({
      id: uuidOf(2),
      jobId: 'evaluated',
      taskGroup: 'front',
      clientStatus: 'failed',
      jobModifyIndex: JobModifyIndex,
    });
    const written = (
      await agent.put('/v1/job/evaluated/evaluate', { JobID: 'evaluated', EvalOptions: { ForceReschedule: true } })
    ).json() as Written;
    expect(written.JobModifyIndex).toBe(JobModifyIndex);
    expect(await fetchEval(written)).toMatchObject({ TriggeredBy: 'job-register' });
    expect(await agent.get(`/v1/allocation/${id}`)).toMatchObject({ DesiredTransition: { ForceReschedule: true } });
    const missing = await agent.put('/v1/job/nobody/evaluate', {});
    expect([missing.status, missing.text]).toEqual([404, 'job not found']);
  });
});

describe('reading jobs', () => {
  test('returns no services', async () => {
    const task = { Name: 'main', Driver: 'raw_exec', Services: [{ Name: 'x' }] };
    await register(sampleJob('served', { TaskGroups: [{ Name: 'front', Tasks: [task] }] }));
    expect(await agent.get('/v1/job/served/services')).toEqual([]);
  });

  test('returns the actions of its tasks', async () => {
    const Actions = [
      { Name: 'list', Command: '/bin/ls', Args: ['-l'] },
      { Name: 'date', Command: '/bin/date' },
    ];
    const task = { Name: 'main', Driver: 'raw_exec', Actions };
    await register(sampleJob('active', { TaskGroups: [{ Name: 'front', Tasks: [task] }] }));
    const place = { TaskName: 'main', TaskGroupName: 'front' };
    expect(await agent.get('/v1/job/active/actions')).toEqual([
      { ...place, Name: 'list', Command: '/bin/ls', Args: ['-l'] },
      { ...place, Name: 'date', Command: '/bin/date', Args: null },
    ]);
  });

  test.each(['services', 'actions'])('the %s of an unknown job give 404', async (what) => {
    const missing = await agent.request(`/v1/job/nobody/${what}`);
    expect([missing.status, missing.text]).toEqual([404, 'job not found']);
  });

  test('lists jobs with a summary, by prefix and page', async () => {
    for (const id of ['page-a', 'page-b', 'page-c']) await register(sampleJob(id));
    const { JobModifyIndex } = await agent.get<JobShape>('/v1/job/page-a');
    const common = { jobId: 'page-a', taskGroup: 'front', jobModifyIndex: JobModifyIndex };
    await agent.placeAllocation({ id: uuidOf(3), clientStatus: 'running', ...common });
    await agent.placeAllocation({ id: uuidOf(4), clientStatus: 'pending', ...common });
    await agent.placeAllocation({ id: uuidOf(5), clientStatus: 'lost', desiredStatus: 'stop', ...common });
    await agent.placeEvaluation({
      id: uuidOf(6),
      jobId: 'page-a',
      status: 'complete',
      queuedAllocations: { front: 3 },
    });
    const first = await agent.request('/v1/jobs?prefix=page-&per_page=2');
    expect(first.json()).toMatchObject([
      {
        ID: 'page-a',
        JobSummary: {
          JobID: 'page-a',
          Namespace: 'default',
          Summary: { front: { Queued: 3, Running: 1, Starting: 1, Lost: 1, Failed: 0, Complete: 0, Unknown: 0 } },
          Children: { Pending: 0, Running: 0, Dead: 0 },
        },
      },
      { ID: 'page-b', Status: 'pending', JobSummary: { Summary: { front: { Queued: 0 } } } },
    ]);
    const token = first.headers.get('x-nomad-nexttoken') ?? '';
    expect(await agent.get(`/v1/jobs?prefix=page-&per_page=2&next_token=${encodeURIComponent(token)}`)).toMatchObject([
      { ID: 'page-c' },
    ]);
    expect(await agent.get(`/v1/jobs?prefix=page-&filter=${encodeURIComponent('ID == "page-b"')}`)).toMatchObject([
      { ID: 'page-b' },
    ]);
    expect(await agent.get('/v1/job/page-a/summary')).toMatchObject({ Summary: { front: { Running: 1, Queued: 3 } } });
    expect(await agent.get<readonly unknown[]>('/v1/job/page-a/allocations')).toHaveLength(3);
  });

  test('every read returns its index', async () => {
    await register(sampleJob('told'));
    for (const path of [
      '/v1/jobs',
      '/v1/job/told',
      '/v1/job/told/summary',
      '/v1/job/told/versions',
      '/v1/job/told/deployment',
    ]) {
      const { headers } = await agent.request(path);
      expect([path, Number(headers.get('x-nomad-index')) > 0]).toEqual([path, true]);
      expect(headers.get('x-nomad-lastcontact')).toMatch(/^\d+$/);
      expect(headers.get('x-nomad-knownleader')).toBe('true');
    }
    expect(await agent.get('/v1/job/told/deployment')).toBeNull();
    expect(await agent.get('/v1/job/told/deployments')).toEqual([]);
  });

  test('does not count the allocations of a purged job with the same name', async () => {
    const { JobModifyIndex } = await register(sampleJob('again'));
    await agent.placeAllocation({
      id: uuidOf(7),
      jobId: 'again',
      taskGroup: 'front',
      clientStatus: 'complete',
      jobModifyIndex: JobModifyIndex,
    });
    await agent.request('/v1/job/again?purge=true', { method: 'DELETE' });
    await register(sampleJob('again'));
    expect(await agent.get('/v1/job/again/allocations?all=true')).toEqual([]);
    expect(await agent.get('/v1/job/again/summary')).toMatchObject({ Summary: { front: { Complete: 0 } } });
  });

  test('shows allocations of an earlier job with the same name only on request', async () => {
    await register(sampleJob('later'));
    const { id } = await agent.placeAllocation({ id: uuidOf(8), jobId: 'later', jobModifyIndex: 1 });
    expect(await agent.get('/v1/job/later/allocations')).toEqual([]);
    expect(await agent.get('/v1/job/later/allocations?all=true')).toMatchObject([{ ID: id }]);
    // Its version is no longer stored, but clients rely on a job.
    expect(await agent.get(`/v1/allocation/${id}`)).toMatchObject({ Job: { ID: 'later' } });
  });

  test('a blocking read is woken only by a change of its own job', async () => {
    const { JobModifyIndex } = await register(sampleJob('watched'));
    const { headers } = await agent.request('/v1/job/watched');
    const index = Number(headers.get('x-nomad-index'));
    const waiting = agent.request(`/v1/job/watched?index=${index}&wait=20s`);
    await register(sampleJob('unwatched'));
    const changed = await register(sampleJob('watched', { Priority: 66 }));
    const reply = await waiting;
    expect(reply.json()).toMatchObject({ Priority: 66 });
    expect(Number(reply.headers.get('x-nomad-index'))).toBe(changed.JobModifyIndex);
    expect(changed.JobModifyIndex).toBeGreaterThan(JobModifyIndex);
  });
});
