import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NODES } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import {
  nodeOf,
  SAMPLE_GROUP,
  sampleJob,
  startSchedulingAgent,
  uuidOf,
  type SchedulingAgent,
} from './scheduling-agent.js';

interface Row {
  readonly ID: string;
  readonly Status: string;
}

const tokens = {
  lister: 'namespace "default" { capabilities = ["list-jobs"] }',
  author: 'namespace "default" { policy = "write" }',
};
const group = (changes: object) => ({ TaskGroups: [{ ...SAMPLE_GROUP, Count: 1, ...changes }] });
const PORT = group({ Networks: [{ ReservedPorts: [{ Label: 'db', Value: 5432 }] }] });
const PICKY = sampleJob('picky', { Constraints: [{ LTarget: '${meta.rack}', Operand: '=', RTarget: 'none' }] });

let agent: SchedulingAgent;
const list = (query = '', token = 'root') => agent.get<readonly Row[]>(`/v1/jobs/health?${query}`, token);
const ids = async (query: string, token?: string) => (await list(query, token)).map(({ ID }) => ID);

beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens,
    settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 1 } },
  });
  await agent.state.transact((tx) => tx.put(NODES, nodeOf(uuidOf(1), { meta: { rack: 'hidden-rack' } })));
  await agent.put('/v1/namespace/other', { Name: 'other' }, 'root');
  await agent.put('/v1/jobs', { Job: sampleJob('hidden-job', { Namespace: 'other', ...PORT }) }, 'root');
  await eventually(async () => expect(await agent.get('/v1/allocations?namespace=other', 'root')).toHaveLength(1));
  for (const Job of [sampleJob('clash', PORT), PICKY]) await agent.put('/v1/jobs', { Job }, 'root');
  await eventually(async () => expect(await ids('status=blocked')).toEqual(['clash', 'picky']));
});
afterAll(() => agent.stop());

test('lists health by namespace, status, prefix and page', async () => {
  expect(await ids('namespace=*')).toEqual(['clash', 'picky', 'hidden-job']);
  expect(await ids('namespace=*', 'author')).toEqual(['clash', 'picky']);
  expect(await ids('namespace=*&status=healthy,deploying')).toEqual(['hidden-job']);
  expect(await ids('prefix=p')).toEqual(['picky']);
  const first = await agent.request('/v1/jobs/health?per_page=1', { token: 'root' });
  expect(await ids(`per_page=1&next_token=${first.headers.get('x-nomad-nexttoken')}`)).toEqual(['picky']);
  expect(await agent.request('/v1/jobs/health?status=sick', { token: 'root' })).toMatchObject({ status: 400 });
  expect(await agent.request('/v1/job/none/health', { token: 'root' })).toMatchObject({ status: 404 });
});

test('counts the jobs that the caller may list by health, and a parent for its launches', async () => {
  const counts = (query: string, token = 'root') => agent.get(`/v1/jobs/counts?${query}`, token);
  expect(await counts('by=health&namespace=*', 'lister')).toEqual([{ Status: 'blocked', Count: 2 }]);
  expect(await counts('by=health&namespace=*')).toHaveLength(2);
  expect(await counts('by=status')).toEqual([{ Status: 'running', Count: 2 }]);
  expect(await agent.request('/v1/jobs/counts?by=mood', { token: 'root' })).toMatchObject({ status: 400 });
  await agent.put('/v1/namespace/launches', { Name: 'launches' }, 'root');
  const Job = { ...PICKY, Namespace: 'launches', Type: 'batch', ParameterizedJob: {} };
  await agent.put('/v1/jobs', { Job }, 'root');
  await agent.put('/v1/job/picky/dispatch?namespace=launches', {}, 'root');
  await eventually(async () =>
    expect(await counts('by=health&namespace=launches')).toEqual([{ Status: 'blocked', Count: 1 }]),
  );
});

test('gives reasons only to readers of the job', async () => {
  expect(await agent.get('/v1/job/clash/health', 'author')).toMatchObject({
    Reason: expect.stringContaining('a job of another namespace holds it'),
    Group: 'front',
    Running: 0,
    Desired: 1,
  });
  expect(await list('prefix=clash', 'lister')).toEqual([
    {
      ID: 'clash',
      JobStatus: 'running',
      Name: 'clash',
      Namespace: 'default',
      ParameterizedJob: false,
      ParentID: '',
      Periodic: false,
      Priority: 50,
      Reason: '',
      Status: 'blocked',
      SubmitTime: expect.any(Number),
      Type: 'service',
    },
  ]);
  expect(await ids(`filter=${encodeURIComponent('Reason contains "Port"')}`, 'lister')).toEqual([]);
});

test('a filter on what the list of jobs lacks needs the permission to read jobs', async () => {
  const status = async (filter: string, token: string) =>
    (await agent.request(`/v1/jobs?filter=${encodeURIComponent(filter)}`, { token })).status;
  const guess = 'any TaskGroups as group { any group.Tasks as task { task.Env.PASSWORD matches "^a" } }';
  expect([await status(guess, 'author'), await status(guess, 'lister')]).toEqual([200, 403]);
  expect(await status('Status == "running" and Meta.team is nil', 'lister')).toBe(200);
  const nightly = sampleJob('nightly', { Type: 'batch', Periodic: { Specs: ['0 3 * * *'], TimeZone: 'UTC' } });
  await agent.put('/v1/jobs', { Job: nightly }, 'root');
  const count = async (filter: string, token: string) =>
    (await agent.get<readonly Row[]>(`/v1/jobs?prefix=nightly&filter=${encodeURIComponent(filter)}`, token)).length;
  const zone = 'Periodic.TimeZone == "UTC"';
  expect([await count(zone, 'author'), await count(zone, 'lister')]).toEqual([1, 0]);
  expect(await count('Periodic == true', 'lister')).toBe(1);
  await agent.request('/v1/job/nightly?purge=true', { method: 'DELETE', token: 'root' });
});

test('causes name other jobs and the values of nodes only to their readers', async () => {
  for (const job of ['clash', 'picky']) {
    const path = `/v1/job/${job}/evaluations`;
    const evaluation = (await agent.get<readonly Row[]>(path, 'root')).find(({ Status }) => Status === 'blocked');
    for (const each of [path, `/v1/evaluation/${evaluation?.ID}`]) {
      expect((await agent.request(each, { token: 'root' })).text).toContain('hidden-');
      expect((await agent.request(each, { token: 'author' })).text).not.toContain('hidden-');
    }
  }
  expect((await agent.request('/v1/evaluations', { token: 'author' })).text).not.toContain('hidden-');
  expect((await agent.put('/v1/job/picky/plan', { Job: PICKY }, 'root')).text).toContain('hidden-rack');
  expect((await agent.put('/v1/job/picky/plan', { Job: PICKY }, 'author')).text).not.toContain('hidden-');
});

test('the plan of a system job without nodes has a warning', async () => {
  const Job = sampleJob('far', { Type: 'system', Datacenters: ['far'], ...group({}) });
  const plan: { readonly Warnings: string } = (await agent.put('/v1/job/far/plan', { Job }, 'root')).json();
  expect(plan.Warnings).toContain('datacenter "far"');
});

test('a blocking query returns when the health changes', async () => {
  const { headers } = await agent.request('/v1/job/picky/health', { token: 'root' });
  const changed = agent.get(`/v1/job/picky/health?index=${headers.get('x-nomad-index')}`, 'root');
  await agent.request('/v1/job/picky', { method: 'DELETE', token: 'root' });
  expect(await changed).toMatchObject({ Status: 'stopped' });
});

test('names the next launch of a periodic job in its time zone, until it is stopped', async () => {
  const Periodic = { Enabled: true, SpecType: 'cron', Spec: '0 30 4 1 1 * 2099', TimeZone: 'Asia/Tokyo' };
  await agent.put('/v1/jobs', { Job: sampleJob('yearly', { Type: 'batch', Periodic }) }, 'root');
  expect(await agent.get('/v1/job/yearly/health', 'root')).toMatchObject({ NextLaunch: '2099-01-01T04:30:00+09:00' });
  await agent.request('/v1/job/yearly', { method: 'DELETE', token: 'root' });
  expect(await agent.get('/v1/job/yearly/health', 'root')).not.toHaveProperty('NextLaunch');
  expect(await agent.get('/v1/job/clash/health', 'root')).not.toHaveProperty('NextLaunch');
});

test('only readers of nodes learn which absent node has the volume that a job waits for', async () => {
  const hostVolumes = { data: { path: '/data', readOnly: false } };
  const node = nodeOf('abcdef12-0000-4000-8000-000000000002', { name: 'hidden-node', status: 'down', hostVolumes });
  await agent.state.transact((tx) => tx.put(NODES, node));
  const Job = sampleJob('db', group({ Volumes: { data: { Name: 'data', Type: 'host', Source: 'data' } } }));
  const { EvalID }: { readonly EvalID: string } = (await agent.put('/v1/jobs', { Job }, 'root')).json();
  await eventually(async () =>
    expect(await agent.get(`/v1/evaluation/${EvalID}`, 'root')).toMatchObject({ Status: 'complete' }),
  );
  await eventually(async () => expect(await ids('status=failing')).toEqual(['db']));
  const nameOrId = /hidden-node|abcdef12/;
  for (const path of ['job/db/health', 'jobs/health', 'job/db/evaluations', `evaluation/${EvalID}`, 'job/db/plan']) {
    const options = path.endsWith('plan') && { method: 'PUT', body: JSON.stringify({ Job }) };
    // A reply that is cached for one caller must not reach the next.
    expect((await agent.request(`/v1/${path}`, { ...options, token: 'root' })).text).toContain('hidden-node');
    const { text } = await agent.request(`/v1/${path}`, { ...options, token: 'author' });
    expect(text).toContain('is on a node that is down');
    expect(text).not.toMatch(nameOrId);
  }
  for (const path of ['evaluations', 'jobs/statuses'])
    expect(JSON.stringify(await agent.get(`/v1/${path}`, 'author'))).not.toMatch(nameOrId);
  const guess = `filter=${encodeURIComponent('Reason contains "hidden-node"')}`;
  expect([await ids(guess), await ids(guess, 'author')]).toEqual([['db'], []]);
});
