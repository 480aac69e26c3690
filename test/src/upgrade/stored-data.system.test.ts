import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, removeDirectory, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { root } from '../workspace/workspace-dirs.js';
import { MANAGEMENT_TOKEN, type AllocationStub, type RegionOperator } from './region-operator.js';
import { startEtcd, startRelease } from './release-agents.js';
import { fetchTemplate, LONG_ID, registerLongJob, templateFor } from './storage-format.js';
import { emptyRegion, snapshotOf, STORED_REGIONS, unpack, type StoredRegion } from './stored-regions.js';
import { jobFiles, READER_TOKEN, webJob } from './workload.js';

/** etcd opens the data of its own and of the previous minor version. */
const OPENS_ETCD_DATA = /Version: 3\.[45]\./.test(spawnSync('etcd', ['--version'], { encoding: 'utf8' }).stdout ?? '');

let region: RegionOperator;

async function removeRegion(): Promise<void> {
  await region.cluster.stop();
  removeDirectory(region.cluster.directory);
}

const steppe = (...args: readonly string[]): Promise<string> => region.cli(root, args);
const ids = async (path: string): Promise<readonly string[]> =>
  (await region.json<readonly { ID?: string; Name?: string }[]>(path)).map(({ ID, Name }) => ID ?? Name ?? '');

/** Checks the objects that `populate` has written, and reads each of them. */
async function expectContent({ release, agents }: StoredRegion): Promise<void> {
  await region.until('/v1/operator/state/unreadable', () => true);
  expect(await region.json('/v1/operator/state/unreadable')).toEqual([]);
  expect(await ids('/v1/jobs')).toEqual(expect.arrayContaining(Object.keys(jobFiles(release))));
  for (const [list, one, parts] of [
    [
      'jobs',
      'job',
      ['', '/versions', '/summary', '/scale', '/allocations', '/evaluations', '/deployments', '/services'],
    ],
    ['allocations', 'allocation', ['']],
    ['evaluations', 'evaluation', ['', '/allocations']],
    ['nodes', 'node', ['', '/allocations']],
  ] as const) {
    const found = await ids(`/v1/${list}`);
    expect(found).not.toEqual([]);
    for (const id of found)
      await Promise.all(parts.map((part) => region.json(`/v1/${one}/${encodeURIComponent(id)}${part}`)));
  }
  expect(await region.json('/v1/nodes')).toMatchObject([{ Address: agents[0].host }]);
  expect(await region.json('/v1/job/web/submission?version=0')).toMatchObject({ Source: webJob('1') });
  expect(await region.json('/v1/job/web/scale')).toMatchObject({
    TaskGroups: { g: { Events: [{ Message: 'stored' }] } },
  });
  expect(await region.json('/v1/job/once')).toMatchObject({ Status: 'dead' });
  expect(await region.json('/v1/namespace/team')).toMatchObject({ Description: 'stored' });
  expect(await ids('/v1/node/pools')).toContain('spare');
  expect(await region.json('/v1/operator/scheduler/configuration')).toMatchObject({
    SchedulerConfig: { SchedulerAlgorithm: 'spread' },
  });
  expect((await region.request('/v1/jobs', { token: READER_TOKEN })).status).toBe(200);
  expect((await region.request('/v1/nodes', { token: READER_TOKEN })).status).toBe(403);
  expect((await region.request('/v1/acl/bootstrap', { method: 'PUT', token: '' })).status).toBe(400);
  if (release === 'ae360ac') return;
  expect(await region.json('/v1/var/nomad/jobs/rich')).toMatchObject({ Items: { setting: 'stored' } });
  expect(await region.json('/v1/var/locked')).toMatchObject({ Lock: { TTL: '1h0m0s' } });
  expect(await region.json('/v1/volumes?type=host')).toMatchObject([{ Name: 'data' }]);
  expect(await region.json('/v1/job/rich/deployment')).toMatchObject({ Status: 'successful' });
}

/** Reads, replaces and deletes the rows that need storage format 2, if the region has them. */
async function useFormat2({ hasFormat2, engine }: StoredRegion): Promise<void> {
  if (!hasFormat2) return;
  // A failed comparison would print megabytes.
  const isIntact = async (): Promise<boolean> => (await fetchTemplate(region)) === templateFor(engine);
  expect(await isIntact()).toBe(true);
  await registerLongJob(region, 'replaced');
  expect(await fetchTemplate(region)).toBe('replaced');
  await region.put(`/v1/job/${LONG_ID}/revert`, { JobID: LONG_ID, JobVersion: 0 });
  expect(await isIntact()).toBe(true);
  await region.json(`/v1/job/${LONG_ID}?purge=true`, { method: 'DELETE' });
  expect(await ids('/v1/jobs')).not.toContain(LONG_ID);
}

async function open(stored: StoredRegion): Promise<void> {
  region = unpack(stored);
  if (stored.etcd !== undefined) startEtcd(region.cluster, stored.etcd);
  await Promise.all(stored.agents.map((agent) => startRelease(region.cluster, root, agent)));
}

const errorsLogged = (): readonly string[] =>
  region.cluster.running.flatMap(({ program }) => program.output.match(/^.*\[ERROR\].*$/gm) ?? []);

/** The allocations that should run, once the node has started their tasks again: those of the data have ended long ago. */
async function restarted(sinceMs: number): Promise<readonly unknown[]> {
  // The clock of the machine that wrote the data may have been ahead.
  const isRecent = (ms: number): boolean => ms >= sinceMs && ms <= Date.now();
  const wanted = (all: readonly AllocationStub[]) =>
    all.filter(({ JobID }) => ['web', 'everywhere', 'rich'].includes(JobID));
  const all = await region.until<readonly AllocationStub[]>('/v1/allocations', (list) =>
    wanted(list).every(
      ({ ClientStatus, TaskStates }) =>
        ClientStatus === 'running' && isRecent(Date.parse(TaskStates?.['main']?.StartedAt ?? '')),
    ),
  );
  return wanted(all).map(({ ID, DesiredStatus, TaskStates }) => [ID, DesiredStatus, TaskStates?.['main']?.StartedAt]);
}

const SINGLE_SERVERS = STORED_REGIONS.filter(({ engine }) => engine === 'lmdb');

describe.each(SINGLE_SERVERS)('the data directory of $release', (stored) => {
  afterEach(removeRegion);

  test('opens, and its jobs, allocations and node can be used', async () => {
    const startedMs = Date.now();
    await open(stored);
    await expectContent(stored);
    await useFormat2(stored);
    const running = await restarted(startedMs);

    const [finished] = await region.allocations('once', 'complete', 1);
    const { ID: allocation = '', NodeID: node = '', EvalID: evaluation = '' } = finished ?? {};
    const [logs, history] = await Promise.all([
      steppe('alloc', 'logs', allocation),
      steppe('monitor', '-tail=1000', '-follow=false'),
      steppe('alloc', 'status', '-verbose', allocation),
      steppe('job', 'status', '-verbose', 'web'),
      steppe('job', 'history', '-p', 'web'),
      steppe('node', 'status', '-verbose', node),
      steppe('eval', 'status', '-verbose', evaluation),
      steppe('acl', 'token', 'list'),
    ]);
    expect(logs).toBe('finished\n');
    expect(history).toContain('ACL system bootstrapped');

    await Promise.all(
      Object.entries(jobFiles(stored.release)).map(async ([id, text]) => {
        const file = region.cluster.write(`${id}.job.hcl`, text);
        // The plan of a periodic job shows its next launch.
        const unwanted = id === 'yearly' ? /destroy/ : /destroy|create/;
        expect(await region.cli(root, ['job', 'plan', file], [0, 1])).not.toMatch(unwanted);
        await steppe('job', 'run', '-detach', file);
      }),
    );
    await region.settle();
    // The jobs of the first release get their first deployment, which has to find the running tasks healthy.
    await region.until<{ Status: string } | null>(
      '/v1/job/web/deployment',
      (latest) => latest?.Status === 'successful',
    );
    expect(await restarted(startedMs)).toEqual(running);
    expect(await ids('/v1/job/once/allocations')).toEqual([allocation]);

    await region.put('/v1/job/web/scale', { Target: { Group: 'g' }, Count: 3 });
    await region.allocations('web', 'running', 3);
    await steppe('job', 'run', '-detach', region.cluster.write('web.job.hcl', webJob('2')));
    await region.until<readonly AllocationStub[]>('/v1/job/web/allocations', (all) =>
      all.some(({ ClientStatus }) => ClientStatus === 'complete'),
    );
    await steppe('job', 'stop', '-detach', 'web');
    await region.allocations('web', 'running', 0);
    await steppe('node', 'drain', '-enable', '-force', '-yes', node);
    await region.allocations('everywhere', 'running', 0);
    expect(errorsLogged()).toEqual([]);
  });
});

const describeWithEtcd = skipUnless(describe, OPENS_ETCD_DATA, 'needs etcd 3.4 or 3.5');

describeWithEtcd('with etcd', () => {
  afterEach(removeRegion);

  test.each(STORED_REGIONS.filter(({ engine }) => engine !== 'lmdb'))(
    'the $engine data of $release opens, and the servers find each other by their gossip snapshots',
    async (stored) => {
      await open(stored);
      await region.until<{ Members: readonly { Status: string }[] }>(
        '/v1/agent/members',
        ({ Members }) => Members.filter(({ Status }) => Status === 'alive').length === stored.agents.length,
      );
      await expectContent(stored);
      await useFormat2(stored);
    },
  );
});

describe('a new server', () => {
  beforeAll(async () => {
    const host = ownLoopbackHost();
    region = emptyRegion(host);
    await startRelease(region.cluster, root, { name: 'new', host, server: 'bootstrap_expect = 1' });
    await region.bootstrapAcl(MANAGEMENT_TOKEN);
  });
  afterAll(removeRegion);

  // Each snapshot replaces the previous one. All have the same management token.
  test.each(SINGLE_SERVERS)('restores the snapshot of $release', async (stored) => {
    await eventually(async () => {
      const request = {
        method: 'PUT',
        headers: { 'X-Nomad-Token': MANAGEMENT_TOKEN },
        body: readFileSync(snapshotOf(stored.release)),
      };
      expect(await (await fetch(`${region.url}/v1/operator/snapshot`, request)).text()).toBe('');
    });
    await expectContent(stored);
    await useFormat2(stored);
  });
});
