import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { JobAdmission, type AdmissionRequest } from '@steppe/extension';
import { eventually, jobSpec } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { secretOf, startServerAgent, type TestAgent } from '../kit/test-agent.js';

let agent: TestAgent;
let admit: JobAdmission['admit'];
beforeAll(async () => {
  const module = new ContainerModule(({ bind }) => {
    bind(JobAdmission).toConstantValue({ name: 'policy', admit: (request, options) => admit(request, options) });
  });
  agent = await startServerAgent({ modules: [module], tokens: { writer: 'namespace "*" { policy = "write" }' } });
});
beforeEach(() => {
  admit = () => undefined;
});
afterAll(() => agent.stop());

const put = (path: string, body: object, token = 'writer') =>
  agent.request(path, { method: 'PUT', body: JSON.stringify(body), token });
const get = async <T>(path: string): Promise<T> => (await agent.request(path, { token: 'root' })).json();

const registration = (ID: string, rest: object = {}) => ({
  Job: jobSpec(ID, { job: { Type: 'batch', ...rest }, group: { Name: 'run' }, task: { Config: undefined } }),
});
const periodic = (Spec: string) => ({ Periodic: { Enabled: true, SpecType: 'cron', Spec } });

test('every request that would run a job is refused, and the rule sees its caller without the secret', async () => {
  await put('/v1/jobs', registration('plain'));
  await put('/v1/jobs', registration('plain', { Priority: 60 }));
  await put('/v1/jobs', registration('template', { ParameterizedJob: {} }));
  await put('/v1/jobs', registration('yearly', periodic('0 0 0 1 1 * 2099')));
  const requests: AdmissionRequest[] = [];
  admit = (request) => {
    requests.push(request);
    return { refusals: ['no'] };
  };
  const paths = [
    ['register', '/v1/jobs', registration('plain')],
    ['register', '/v1/job/plain', registration('plain')],
    ['plan', '/v1/job/plain/plan', registration('plain')],
    ['revert', '/v1/job/plain/revert', { JobID: 'plain', JobVersion: 0 }],
    ['scale', '/v1/job/plain/scale', { Count: 2, Target: { Group: 'run' } }],
    ['dispatch', '/v1/job/template/dispatch', {}],
    ['dispatch', '/v1/job/template/dispatch/payload', {}],
    ['launch', '/v1/job/yearly/periodic/force', {}],
  ] as const;
  for (const [, path, body] of paths) {
    const { status, text } = await put(path, body);
    expect([path, status, text]).toEqual([path, 400, expect.stringContaining('admission rule "policy": no')]);
  }
  expect(requests.map(({ operation }) => operation)).toEqual(paths.map(([operation]) => operation));
  expect(requests.map(({ caller }) => caller?.name)).toEqual(paths.map(() => 'writer'));
  expect(requests[0]).toMatchObject({ stored: { version: 1 }, namespace: { name: 'default' } });
  expect(requests[0]?.caller).not.toHaveProperty('token');
  expect(requests[0]?.caller?.accessorId).toBe(secretOf('accessor of writer'));
  expect((await agent.request('/v1/job/plain', { method: 'DELETE', token: 'writer' })).status).toBe(200);
});

test('validation reports refusals and failures as errors of the job', async () => {
  const validate = async (): Promise<unknown> => (await put('/v1/validate/job', registration('checked'))).json();
  admit = () => ({ refusals: ['no'], warnings: ['hm'] });
  expect(await validate()).toMatchObject({
    ValidationErrors: ['admission rule "policy": no'],
    Warnings: expect.stringContaining('admission rule "policy": hm'),
  });
  admit = () => Promise.reject(new Error('down'));
  expect(await validate()).toMatchObject({ ValidationErrors: ['admission rule "policy" failed: down'] });
  expect(await put('/v1/jobs', registration('checked'))).toMatchObject({
    status: 500,
    text: 'admission rule "policy" failed: down',
  });
});

test('a changed job has no diff, and its children and scaled versions are changed too', async () => {
  const job = registration('changed', { ParameterizedJob: {} });
  admit = ({ job: given }) => ({ job: { ...given, priority: 70 }, warnings: ['hm'] });
  await put('/v1/jobs', job);
  expect((await put('/v1/job/changed/plan', { ...job, Diff: true })).json()).toMatchObject({
    Diff: { Type: 'None' },
    Warnings: expect.stringContaining('hm'),
  });
  admit = ({ job: given }) => ({ job: { ...given, priority: 80 }, warnings: ['hm'] });
  const { DispatchedJobID }: { DispatchedJobID: string } = (await put('/v1/job/changed/dispatch', {})).json();
  expect(await get(`/v1/job/${DispatchedJobID}`)).toMatchObject({ Priority: 80, ParentID: 'changed' });
  const scaled = await put('/v1/job/changed/scale', { Count: 2, Target: { Group: 'run' } });
  expect(scaled.json()).toMatchObject({ Warnings: expect.stringContaining('hm') });
  expect(await get('/v1/job/changed')).toMatchObject({ Priority: 80, TaskGroups: [{ Count: 2 }] });
});

test("a change is subject to the caller's token", async () => {
  const Volumes = { data: { Type: 'host', Source: 'private' } };
  const Tasks = [{ Name: 'main', Driver: 'raw_exec' }];
  await put('/v1/jobs', registration('mounting', { TaskGroups: [{ Name: 'run', Volumes, Tasks }] }), 'root');
  admit = ({ job, stored }) => ({ job: { ...job, taskGroups: stored?.taskGroups ?? [] } });
  expect((await put('/v1/jobs', registration('mounting'))).status).toBe(403);
  expect((await put('/v1/jobs', registration('mounting'), 'root')).status).toBe(200);
});

test('a change is subject to the limits of the namespace', async () => {
  await put('/v1/namespace', { Name: 'team', Capabilities: { DisabledTaskDrivers: ['exec'] } }, 'root');
  admit = ({ job }) => {
    const taskGroups = job.taskGroups.map((group) => ({
      ...group,
      tasks: group.tasks.map((task) => ({ ...task, driver: 'exec' })),
    }));
    return { job: { ...job, taskGroups } };
  };
  expect(await put('/v1/jobs?namespace=team', registration('limited'))).toMatchObject({
    status: 400,
    text: expect.stringContaining('admission rule "namespace": used task driver "exec" is not allowed'),
  });
});

test('a refused scheduled launch appears among the evaluations of its job', async () => {
  admit = ({ operation }) => (operation === 'launch' ? { refusals: ['no'] } : undefined);
  await put('/v1/jobs', registration('frequent', periodic('* * * * * * *')));
  await eventually(async () => {
    expect(await get('/v1/job/frequent/evaluations')).toMatchObject([
      { Status: 'failed', StatusDescription: 'launch refused: admission rule "policy": no' },
    ]);
  });
  admit = () => undefined;
  await eventually(async () => expect(await get('/v1/jobs?prefix=frequent/')).not.toEqual([]));
});
