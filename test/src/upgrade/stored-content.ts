import { expect } from '@jest/globals';
import { eventually, removeDirectory } from '@steppe/testing';
import { root } from '../workspace/workspace-dirs.js';
import type { RegionOperator } from './region-operator.js';
import { startEtcd, startRelease } from './release-agents.js';
import { fetchTemplate, LONG_ID, registerLongJob, templateFor } from './storage-format.js';
import type { StoredRegion } from './stored-regions.js';
import { jobFiles, READER_TOKEN, webJob } from './workload.js';

/** Starts today's build on the unpacked data of a region. */
export async function startAgents({ cluster }: RegionOperator, stored: StoredRegion): Promise<void> {
  if (stored.etcd !== undefined) startEtcd(cluster, stored.etcd);
  await Promise.all(stored.agents.map((agent) => startRelease(cluster, root, agent)));
}

export async function removeRegion({ cluster }: RegionOperator): Promise<void> {
  await cluster.stop();
  removeDirectory(cluster.directory);
}

export const listIds = async (region: RegionOperator, path: string): Promise<readonly string[]> =>
  (await region.json<readonly { ID?: string; Name?: string }[]>(path)).map(({ ID, Name }) => ID ?? Name ?? '');

/** Checks the objects that `populate` has written, and reads each of them. */
export async function expectContent(region: RegionOperator, { release, agents }: StoredRegion): Promise<void> {
  await region.until('/v1/operator/state/unreadable', () => true);
  expect(await region.json('/v1/operator/state/unreadable')).toEqual([]);
  expect(await listIds(region, '/v1/jobs')).toEqual(expect.arrayContaining(Object.keys(jobFiles(release))));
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
    const found = await listIds(region, `/v1/${list}`);
    expect(found).not.toEqual([]);
    for (const id of found)
      await Promise.all(parts.map((part) => region.json(`/v1/${one}/${encodeURIComponent(id)}${part}`)));
  }
  expect(await region.json('/v1/nodes')).toMatchObject([{ Address: agents[0].host }]);
  expect(await region.json('/v1/job/web/submission?version=0')).toMatchObject({ Source: webJob('1') });
  expect(await region.json('/v1/job/web/scale')).toMatchObject({
    TaskGroups: { g: { Events: [{ Message: 'stored' }] } },
  });
  // It is pending while a change of its node is evaluated.
  await eventually(async () => expect(await region.json('/v1/job/once')).toMatchObject({ Status: 'dead' }));
  expect(await region.json('/v1/namespace/team')).toMatchObject({ Description: 'stored' });
  expect(await listIds(region, '/v1/node/pools')).toContain('spare');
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
export async function useFormat2(region: RegionOperator, { hasFormat2, engine }: StoredRegion): Promise<void> {
  if (!hasFormat2) return;
  // A failed comparison would print megabytes.
  const isIntact = async (): Promise<boolean> => (await fetchTemplate(region)) === templateFor(engine);
  expect(await isIntact()).toBe(true);
  await registerLongJob(region, 'replaced');
  expect(await fetchTemplate(region)).toBe('replaced');
  await region.put(`/v1/job/${LONG_ID}/revert`, { JobID: LONG_ID, JobVersion: 0 });
  expect(await isIntact()).toBe(true);
  await region.json(`/v1/job/${LONG_ID}?purge=true`, { method: 'DELETE' });
  expect(await listIds(region, '/v1/jobs')).not.toContain(LONG_ID);
}
