// @needs real-time
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { root } from '../workspace/workspace-dirs.js';
import { MANAGEMENT_TOKEN, type AllocationStub, type RegionOperator } from './region-operator.js';
import { startRelease } from './release-agents.js';
import { describeEtcdData, ETCD_FORMATS } from './etcd-data.js';
import { expectContent, listIds, removeRegion, startAgents, useFormat2 } from './stored-content.js';
import { replayed } from './releases.js';
import { emptyRegion, snapshotOf, STORED_REGIONS, unpack } from './stored-regions.js';
import { jobFiles, webJob } from './workload.js';

let region: RegionOperator;

const steppe = (...args: readonly string[]): Promise<string> => region.cli(root, args);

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

const SINGLE_SERVERS = replayed(STORED_REGIONS.filter(({ engine }) => engine === 'lmdb'));

describe.each(SINGLE_SERVERS)('the data directory of $release', (stored) => {
  afterEach(() => removeRegion(region));

  test('opens, and its jobs, allocations and node can be used', async () => {
    const startedMs = Date.now();
    region = unpack(stored);
    await startAgents(region, stored);
    await expectContent(region, stored);
    await useFormat2(region, stored);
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
    expect(await listIds(region, '/v1/job/once/allocations')).toEqual([allocation]);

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

describeEtcdData(ETCD_FORMATS);

describe('a new server', () => {
  beforeAll(async () => {
    const host = ownLoopbackHost();
    region = emptyRegion(host);
    await startRelease(region.cluster, root, { name: 'new', host, server: 'bootstrap_expect = 1' });
    await region.bootstrapAcl(MANAGEMENT_TOKEN);
  });
  afterAll(() => removeRegion(region));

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
    await expectContent(region, stored);
    await useFormat2(region, stored);
  });
});
