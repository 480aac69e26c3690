import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { hash } from 'node:crypto';
import {
  SAMPLE_GROUP,
  SAMPLE_TASK,
  sampleJob,
  startSchedulingAgent,
  type SchedulingAgent,
} from './scheduling-agent.js';

interface App {
  readonly ModifyIndex: number;
  readonly CronTasks: readonly object[];
  readonly Releases: readonly object[];
}

const TOKENS = {
  writer: 'namespace "default" { capabilities = ["submit-job"] }',
  reader: 'namespace "default" { capabilities = ["read-job"] }',
};
const DIGEST = `sha256:${hash('sha256', 'code')}`;
const Services = [{ Name: 'shop', Provider: 'nomad', Tags: ['traefik.http.routers.steppe_x.rule=Host(`shop.test`)'] }];
const MOUNTING = {
  TaskGroups: [{ ...SAMPLE_GROUP, Volumes: { data: { Name: 'data', Type: 'host', Source: 'data' } } }],
};
const UPLOADED = {
  TaskGroups: [
    { ...SAMPLE_GROUP, Tasks: [{ ...SAMPLE_TASK, Artifacts: [{ GetterSource: `upload::${DIGEST}/code` }] }] },
  ],
};

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({ tokens: TOKENS });
});
afterAll(() => agent.stop());

const cron = (changes: object = {}) =>
  sampleJob('shop/cron-a', {
    Type: 'batch',
    Periodic: { Spec: '0 0 1 1 *' },
    Meta: { steppe_deploy_app: 'shop' },
    ...changes,
  });
const read = (query = '') => agent.get<App>(`/v1/steppe/app/shop${query}`, 'reader');
const remove = async (path: string) => (await agent.request(path, { method: 'DELETE', token: 'writer' })).status;

async function release(code: string, changes: object = {}, token = 'writer') {
  const [stub] = await agent.get<{ JobModifyIndex: number }[]>('/v1/jobs', 'root');
  const Job = sampleJob('shop', {
    Meta: { steppe_deploy: 'true', code },
    TaskGroups: [{ ...SAMPLE_GROUP, Count: 0, Services }],
  });
  const body = { Job, JobModifyIndex: stub?.JobModifyIndex ?? 0, CronJobs: [cron()], Spec: { code }, Kind: 'code' };
  return agent.put('/v1/steppe/app/shop/releases', { ...body, ...changes }, token);
}

test.each([
  ['Kind must be', { Kind: 'other' }],
  ['Spec must be', { Spec: [] }],
  ['Spec can have', { Spec: { text: 'x'.repeat(70_000) } }],
  ['job does not exist', { JobModifyIndex: 1 }],
  ['must be a service', { Job: sampleJob('shop') }],
  ['must be a periodic job', { CronJobs: [cron({ ID: 'other/cron-a', Meta: { steppe_deploy_app: 'other' } })] }],
  ['must be a periodic job', { CronJobs: [cron({ Namespace: 'other' })] }],
  ['must be a periodic job', { CronJobs: [cron({ Periodic: null })] }],
  ['must not be stopped', { CronJobs: [cron({ Stop: true })] }],
  ['at most 100 jobs', { CronJobs: Array.from({ length: 101 }, () => cron()) }],
  ['the name of the app', { Job: sampleJob('other') }],
  ['need each other', { RevertOf: 0 }],
  ['at most 200 characters', { Author: 'a'.repeat(201) }],
  ['occurs twice', { CronJobs: [cron(), cron()] }],
  ['has no upload', { CronJobs: [cron(UPLOADED)] }],
  ['Permission denied', { CronJobs: [cron(MOUNTING)] }],
])('a release is refused with "%s", and stores nothing', async (text, changes) => {
  expect((await release('bad', changes)).text).toContain(text);
  expect(await agent.get('/v1/steppe/apps', 'reader')).toEqual([]);
});

test.each([
  ...['apps', 'app/shop', 'ingress', 'ingress/routes'].map((path) => ['GET', path, 'writer']),
  ...['', '/releases', '/stop', '/start'].map((path) => ['PUT', `app/shop${path}`, 'reader']),
  ['DELETE', 'app/shop', 'reader'],
])('%s %s is denied to a %s', async (method, path, token) => {
  expect((await agent.request(`/v1/steppe/${path}`, { method, token })).status).toBe(403);
});

// The remaining tests are the steps of one story.
test('values and volumes precede the first release, which wakes a blocking query', async () => {
  const Volumes = [{ Name: 'data', Source: 'shop-data', ID: 'id', NodeID: 'node' }];
  await agent.put('/v1/steppe/app/shop?cas=0', { InitialValues: { A: 'A-1' } }, 'writer');
  expect((await agent.put('/v1/steppe/app/shop?cas=0', { Volumes }, 'writer')).status).toBe(409);
  const before: App = (await agent.put('/v1/steppe/app/shop', { Volumes }, 'writer')).json();
  expect(before).toMatchObject({ InitialValues: { A: 'A-1' }, Releases: [], Serving: null });
  const waiting = read(`?index=${before.ModifyIndex}`);
  await release('one', { Author: 'ada', Commit: 'abc', Submission: { Source: 'first', Format: 'hcl2' } });
  const Releases = [
    { Author: 'writer (ada)', Commit: 'abc', Outcome: 'deployed', Revertible: true, Spec: { code: 'one' } },
  ];
  expect(await waiting).toMatchObject({ Volumes, Releases, Serving: 0, Domains: ['shop.test'] });
  await eventually(async () =>
    expect((await read()).CronTasks).toEqual([{ Name: 'a', Paused: false, Problem: '', Release: 0 }]),
  );
  expect(await agent.get('/v1/steppe/apps?namespace=*&prefix=sh', 'reader')).toMatchObject([
    { Releases: [{ Spec: null }] },
  ]);
});

test('a revert keeps the source, and needs the right to its cron jobs', async () => {
  await release('two', { CronJobs: [cron(MOUNTING)], Submission: { Source: 'second', Format: 'hcl2' } }, 'root');
  await release('one', { Kind: 'revert', RevertOf: 0 });
  expect(await agent.get('/v1/job/shop/submission?version=2', 'reader')).toMatchObject({ Source: 'first' });
  expect((await read()).Releases[0]).toMatchObject({ Kind: 'revert', Origin: 0, Commit: 'abc' });
  expect((await agent.put('/v1/job/shop/revert', { JobID: 'shop', JobVersion: 1 }, 'writer')).status).toBe(403);
});

test('a release of a stopped app waits, and keeps the uploads of its cron jobs until the purge', async () => {
  await agent.put('/v1/steppe/app/shop/stop', undefined, 'writer');
  await agent.request(`/v1/upload/${DIGEST}?size=4`, { method: 'PUT', body: 'code', token: 'writer' });
  await release('three', { CronJobs: [cron(UPLOADED)] });
  expect(await read()).toMatchObject({ Stopped: true, KeepStopped: true, Serving: 2 });
  expect([await remove(`/v1/upload/${DIGEST}`), await remove('/v1/steppe/app/shop')]).toEqual([409, 409]);
  await remove('/v1/job/shop?purge=true');
  expect([await remove(`/v1/upload/${DIGEST}`), await remove('/v1/steppe/app/shop')]).toEqual([200, 404]);
});
