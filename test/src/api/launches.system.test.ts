import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent } from '../kit/test-agent.js';
import { sampleJob, startSchedulingAgent, type SchedulingAgent } from './scheduling-agent.js';
import { shellTask } from './running-job.js';

interface Stub {
  readonly ID: string;
  readonly ParentID: string;
  readonly JobSummary: { readonly Children: object };
}

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent();
});
afterAll(() => agent.stop());

const register = async (id: string, changes: object): Promise<void> => {
  const reply = await agent.put('/v1/jobs', { Job: sampleJob(id, { Type: 'batch', ...changes }) });
  expect([reply.status, reply.json()]).toMatchObject([200, { EvalID: '', EvalCreateIndex: 0, Warnings: '' }]);
};
const NEVER = { Specs: ['0 0 1 1 * 2099'] };

describe('a periodic job', () => {
  test('tells in its plan when it is launched next', async () => {
    const next = async (Periodic: object | undefined): Promise<unknown> => {
      const reply = await agent.put('/v1/job/planned/plan', { Job: sampleJob('planned', { Type: 'batch', Periodic }) });
      return (reply.json() as { NextPeriodicLaunch: unknown }).NextPeriodicLaunch;
    };
    expect(await next(NEVER)).toBe('2099-01-01T00:00:00Z');
    expect(await next({ Specs: ['0 0 31 2 *'] })).toBeNull();
    expect(await next(undefined)).toBeNull();
  });

  test('can be launched by request, and is listed with its children', async () => {
    await register('forced', { Periodic: NEVER });
    const reply = await agent.put('/v1/job/forced/periodic/force');
    const { Index, EvalID, ...rest } = reply.json() as { Index: number; EvalID: string };
    expect([reply.status, reply.headers.get('x-nomad-index'), rest]).toEqual([
      200,
      `${Index}`,
      { EvalCreateIndex: Index },
    ]);
    const { JobID } = await agent.get<{ JobID: string }>(`/v1/evaluation/${EvalID}`);
    expect(JobID).toMatch(/^forced\/periodic-\d{10}$/);
    expect(await agent.get<readonly Stub[]>('/v1/jobs?prefix=forced')).toMatchObject([
      { ID: 'forced', Periodic: true, JobSummary: { Children: { Pending: 1, Running: 0, Dead: 0 } } },
      { ID: JobID, ParentID: 'forced', Periodic: false },
    ]);
    expect(await agent.get('/v1/job/forced/summary')).toMatchObject({ Children: { Pending: 1 } });
    expect(await agent.get(`/v1/job/${JobID}`)).toMatchObject({ ParentID: 'forced', Periodic: null });
  });

  test.each([
    ['nobody', 404, 'job not found'],
    ['plain', 400, "can't force launch non-periodic job"],
    ['off', 400, 'force launch for job "off" failed: can\'t force run non-tracked job "off" (default)'],
  ])('%s is not launched: %i %s', async (id, status, text) => {
    await agent.put('/v1/jobs', { Job: sampleJob('plain') });
    await register('off', { Periodic: { ...NEVER, Enabled: false } });
    const reply = await agent.put(`/v1/job/${id}/periodic/force`);
    expect([reply.status, reply.text]).toEqual([status, text]);
  });
});

describe('a parameterized job', () => {
  beforeAll(() => register('import', { ParameterizedJob: { MetaRequired: ['who'] }, Meta: { why: 'of the parent' } }));

  test('is dispatched with a payload, metadata, a prefix, a priority and a token', async () => {
    const body = { Payload: 'aGVsbG8K', Meta: { who: 'me' }, IdPrefixTemplate: 'x', Priority: 70 };
    const reply = await agent.put('/v1/job/import/dispatch?idempotency_token=once', body);
    const first = reply.json() as { DispatchedJobID: string; EvalID: string; Index: number };
    expect([reply.status, first]).toEqual([
      200,
      {
        DispatchedJobID: expect.stringMatching(/^import\/dispatch-x-\d{10}-[0-9a-f]{8}$/),
        EvalID: expect.stringMatching(/^[0-9a-f-]{36}$/),
        EvalCreateIndex: first.Index,
        JobCreateIndex: first.Index,
        Index: first.Index,
      },
    ]);
    expect(await agent.get(`/v1/job/${first.DispatchedJobID}`)).toMatchObject({
      ParentID: 'import',
      Dispatched: true,
      Payload: 'aGVsbG8K',
      Meta: { why: 'of the parent', who: 'me' },
      ParameterizedJob: { MetaRequired: ['who'], MetaOptional: null, Payload: 'optional' },
      Priority: 70,
      DispatchIdempotencyToken: 'once',
    });
    const again = await agent.put('/v1/job/import/dispatch?idempotency_token=once', { Meta: { who: 'you' } });
    expect(again.json()).toMatchObject({
      DispatchedJobID: first.DispatchedJobID,
      EvalID: '',
      EvalCreateIndex: 0,
      JobCreateIndex: first.Index,
    });
  });

  test('takes the body of the request as its payload', async () => {
    await register('raw', { ParameterizedJob: { Payload: 'required' } });
    const reply = await agent.request('/v1/job/raw/dispatch/payload', { method: 'POST', body: 'hello\n' });
    const { DispatchedJobID } = reply.json() as { DispatchedJobID: string };
    expect(await agent.get(`/v1/job/${DispatchedJobID}`)).toMatchObject({ Payload: 'aGVsbG8K' });
  });

  test.each([
    ['nobody', {}, 404, 'parameterized job not found'],
    ['import', { JobID: 'other', Meta: { who: 'a' } }, 400, 'Job ID does not match'],
    ['import', {}, 400, 'Dispatch did not provide required meta keys: [who]'],
    ['import', { Meta: { who: 'a', x: 'b' } }, 400, 'Dispatch request included unpermitted metadata keys: [x]'],
  ])('%s refuses %j: %i %s', async (id, body, status, text) => {
    const reply = await agent.put(`/v1/job/${id}/dispatch`, body);
    expect([reply.status, reply.text]).toEqual([status, text]);
  });

  test('cannot be imitated by registering its child', async () => {
    const Job = sampleJob('fake', { Type: 'batch', Dispatched: true, ParentID: 'import' });
    const reply = await agent.put('/v1/jobs', { Job });
    expect([reply.status, reply.text]).toEqual([500, "job can't be submitted with 'Dispatched' set"]);
    await agent.put('/v1/jobs', { Job: { ...Job, Dispatched: false } });
    expect(await agent.get('/v1/job/fake')).toMatchObject({ ParentID: '' });
  });
});

test('the task of a dispatched job gets the payload as a file, and the metadata as variables', async () => {
  const dev = await startDevAgent({ modules: [realTasksModule] });
  const script = 'cat $NOMAD_TASK_DIR/in/put.txt; echo "who=$NOMAD_META_who WHY=$NOMAD_META_WHY $NOMAD_JOB_PARENT_ID"';
  const Job = sampleJob('import', {
    Type: 'batch',
    ParameterizedJob: { MetaRequired: ['who'], MetaOptional: ['why'] },
    Meta: { why: 'of the parent' },
    TaskGroups: [
      {
        Name: 'run',
        EphemeralDisk: { SizeMB: 101 },
        Tasks: [shellTask('main', script, { DispatchPayload: { File: 'in/put.txt' } })],
      },
    ],
  });
  const put = async (path: string, body: object): Promise<{ DispatchedJobID: string }> =>
    (await dev.request(path, { method: 'PUT', body: JSON.stringify(body) })).json();
  await put('/v1/jobs', { Job });
  const { DispatchedJobID } = await put('/v1/job/import/dispatch', { Payload: 'aGVsbG8K', Meta: { who: 'me' } });
  await eventually(async () => {
    const [alloc] = (await dev.request(`/v1/job/${DispatchedJobID}/allocations`)).json() as { ID: string }[];
    const { text } = await dev.request(`/v1/client/fs/logs/${alloc?.ID}?task=main&type=stdout&plain=true`);
    expect(text).toBe('hello\nwho=me WHY=of the parent import\n');
  });
  await dev.stop();
});
