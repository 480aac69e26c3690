import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Allocation, Deployment, Evaluation } from '@steppe/domain';
import { DEPLOYMENT_TEXTS } from '@steppe/domain/internal';
import { DeploymentWatcher } from '@steppe/scheduler';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state/internal';
import { jobVersions } from '../scheduling/job-rows.js';
import { markVersion } from '../scheduling/version-marks.js';
import { deploy, PROGRESS_MS, type DeployOptions } from '../testing/deploy.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { StateBackedDeploymentStore } from './state-backed-deployment-store.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.start();
  await region.addNode('n1');
});
afterEach(() => region.stop());

const KEY = { namespace: 'default', id: 'web' };
const NO_RESCHEDULING = { ReschedulePolicy: { Attempts: 0, Unlimited: false } };

const deployment = (id: string): Deployment | undefined => region.state.snapshot().get(DEPLOYMENTS, id);
const statusOf = (id: string) => [deployment(id)?.status, deployment(id)?.statusDescription];
const watcherEvals = (): readonly Evaluation[] =>
  region.evaluations().filter(({ triggeredBy }) => triggeredBy === 'deployment-watcher');

async function start(group: object = {}, options: DeployOptions = {}) {
  await region.run({}, group);
  const id = await deploy(region, options);
  const allocations = region.allocations().filter(({ deploymentId }) => deploymentId === id);
  return { id, allocations, first: allocations[0] as Allocation, second: allocations[1] as Allocation };
}

const healthy = (allocation: Allocation) =>
  region.report(allocation, 'running', { isHealthy: true, atMs: region.clock.now() });
const unhealthy = (allocation: Allocation) =>
  region.report(allocation, 'failed', { isHealthy: false, atMs: region.clock.now() });

describe('evaluations', () => {
  test('one for all allocations that become healthy within a second', async () => {
    const { id, allocations } = await start({}, { count: 3, changes: { evalPriority: 80 } });
    for (const each of allocations) {
      await healthy(each);
      await region.settle(200);
    }
    expect(watcherEvals()).toEqual([]);
    await region.settle(5_000);
    expect(watcherEvals()).toMatchObject([{ deploymentId: id, priority: 80, type: 'service', status: 'pending' }]);
    expect(deployment(id)?.taskGroups['front']).toMatchObject({ healthyAllocs: 3, unhealthyAllocs: 0 });
  });

  test('share a write if two deployments have news within a quarter of a second', async () => {
    const { first } = await start();
    await region.run({ ID: 'other' });
    await deploy(region, { jobId: 'other' });
    await healthy(first);
    await region.settle(100);
    await healthy(region.allocations('other')[0] as Allocation);
    await region.settle(5_000);
    const [a, b, ...more] = watcherEvals();
    expect([a?.createIndex, more]).toEqual([b?.createIndex, []]);
    expect(a?.jobId).not.toBe(b?.jobId);
  });

  test('none for what the latest evaluation has seen', async () => {
    const { first } = await start();
    await healthy(first);
    await region.run();
    await region.settle(5_000);
    expect(watcherEvals()).toEqual([]);
  });

  test('release failed allocations for rescheduling', async () => {
    const { id, first } = await start();
    await unhealthy(first);
    await region.settle(5_000);
    expect(region.allocation(first.id)?.desiredTransition?.reschedule).toBe(true);
    expect(watcherEvals()).toHaveLength(1);
    expect(statusOf(id)).toEqual(['running', DEPLOYMENT_TEXTS.running]);
    // Nothing is left to do.
    await region.settle(20_000);
    expect(watcherEvals()).toHaveLength(1);
  });
});

describe('failures', () => {
  test('by an allocation that is not replaced', async () => {
    const { id, first } = await start(NO_RESCHEDULING);
    await unhealthy(first);
    await region.settle();
    expect(statusOf(id)).toEqual(['failed', DEPLOYMENT_TEXTS.unhealthyAllocations]);
    expect(watcherEvals()).toHaveLength(1);
  });

  test('by the first unhealthy allocation without a progress deadline', async () => {
    const { id, first } = await start({}, { group: { progressDeadlineMs: 0, requireProgressByMs: 0 } });
    await unhealthy(first);
    await region.settle();
    expect(statusOf(id)).toEqual(['failed', DEPLOYMENT_TEXTS.unhealthyAllocations]);
  });

  test('not by an allocation that was stopped before it could become healthy', async () => {
    const { id, first } = await start(NO_RESCHEDULING);
    await region.state.transact((tx) => tx.put(ALLOCATIONS, { ...first, desiredStatus: 'stop' }));
    await region.report(first, 'complete', { isHealthy: false, atMs: region.clock.now() });
    await region.settle(5_000);
    expect(deployment(id)).toMatchObject({ status: 'running', taskGroups: { front: { unhealthyAllocs: 1 } } });
  });

  test('by the progress deadline, counted from the last healthy allocation', async () => {
    const { id, first } = await start();
    await region.settle(PROGRESS_MS - 10_000);
    await region.beat('n1');
    await healthy(first);
    await region.settle(PROGRESS_MS - 1_000);
    expect(deployment(id)?.status).toBe('running');
    await region.settle(1_000);
    expect(statusOf(id)).toEqual(['failed', DEPLOYMENT_TEXTS.progressDeadline]);
  });

  test('by a deadline that passed while there was no leader, once nodes have had a minute to report', async () => {
    const { id } = await start();
    region.watcher.stop();
    await region.settle(2 * PROGRESS_MS);
    expect(deployment(id)?.status).toBe('running');
    const { state, clock, random, logger } = region;
    const store = new StateBackedDeploymentStore({ trackedVersions: 6 }, { state, clock, random });
    const next = new DeploymentWatcher({}, { store, clock, logger });
    next.start();
    await region.settle(59_000);
    expect(deployment(id)?.status).toBe('running');
    await region.settle(1_010);
    expect(statusOf(id)).toEqual(['failed', DEPLOYMENT_TEXTS.progressDeadline]);
    next.stop();
  });

  test('not while a newer version is about to replace it', async () => {
    const { id } = await start();
    await region.run({ Meta: { v: '1' } });
    await region.settle(2 * PROGRESS_MS);
    expect(deployment(id)?.status).toBe('running');
  });
});

describe('automatic reverts', () => {
  const stable = (version: number) =>
    region.state.transact((tx) => markVersion(tx, KEY, version, { stable: true, versionTag: TAG }));
  const TAG = { name: 'good', description: '', taggedTimeNs: 0 };
  const REVERTING = { group: { autoRevert: true } };

  test('register the newest stable version again', async () => {
    await region.run({ Meta: { v: '0' } });
    await stable(0);
    await region.run({ Meta: { v: '0' }, Stop: true });
    await stable(1);
    await region.run({ Meta: { v: '2' } }, NO_RESCHEDULING);
    const id = await deploy(region, REVERTING);
    await unhealthy(region.allocations()[0] as Allocation);
    await region.settle();
    const text = `${DEPLOYMENT_TEXTS.unhealthyAllocations} - rolling back to job version 0`;
    expect(statusOf(id)).toEqual(['failed', text]);
    expect(region.job()).toMatchObject({
      version: 3,
      stop: false,
      stable: true,
      meta: { v: '0' },
      versionTag: undefined,
    });
    expect(jobVersions(region.state.snapshot(), KEY)).toHaveLength(4);
    expect(watcherEvals()).toMatchObject([{ deploymentId: id, jobModifyIndex: region.job()?.jobModifyIndex }]);
  });

  test('do nothing if the stable version is the same', async () => {
    await region.run();
    await stable(0);
    const id = await deploy(region, REVERTING);
    await region.settle(PROGRESS_MS);
    expect(deployment(id)?.statusDescription).toBe(
      `${DEPLOYMENT_TEXTS.progressDeadline} - not rolling back to stable job version 0 as current job has same specification`,
    );
    expect(region.job()?.version).toBe(0);
  });

  test('say so if no version is stable', async () => {
    const { id } = await start({}, REVERTING);
    await region.settle(PROGRESS_MS);
    expect(deployment(id)?.statusDescription).toBe(
      `${DEPLOYMENT_TEXTS.progressDeadline} - no stable job version to auto revert to`,
    );
  });
});

describe('promotions', () => {
  const CANARIES = { isCanary: true, group: { desiredTotal: 4, autoPromote: true } };

  test('happen once all canaries are healthy', async () => {
    const { id, allocations, first, second } = await start({}, CANARIES);
    await healthy(first);
    await region.settle(5_000);
    expect(deployment(id)?.taskGroups['front']?.promoted).toBe(false);
    await healthy(second);
    await region.settle(5_000);
    expect(deployment(id)?.taskGroups['front']?.promoted).toBe(true);
    expect(allocations.map((each) => region.allocation(each.id)?.deploymentStatus?.canary)).toEqual([false, false]);
    // One for the first canary, one for the promotion.
    expect(watcherEvals()).toHaveLength(2);
  });

  test('wait if another group has canaries that a person has to promote', async () => {
    const { id, first, second } = await start({}, CANARIES);
    const row = deployment(id) as Deployment;
    const front = row.taskGroups['front'] as Deployment['taskGroups'][string];
    const taskGroups = { front, back: { ...front, autoPromote: false, placedCanaries: [], desiredCanaries: 1 } };
    await region.state.transact((tx) => tx.put(DEPLOYMENTS, { ...row, taskGroups }));
    await healthy(first);
    await healthy(second);
    await region.settle(5_000);
    expect(deployment(id)?.taskGroups['front']?.promoted).toBe(false);
  });

  test('may take any time, and then leave the full time for the rest', async () => {
    const { id, first, second } = await start({}, { isCanary: true, group: { desiredTotal: 4 } });
    await healthy(first);
    await healthy(second);
    await region.settle(3 * PROGRESS_MS);
    expect(deployment(id)?.status).toBe('running');
    await region.deployments.promote(id, { groups: 'all' });
    await region.settle(PROGRESS_MS - 1);
    expect(deployment(id)?.status).toBe('running');
    await region.settle(10);
    expect(statusOf(id)).toEqual(['failed', DEPLOYMENT_TEXTS.progressDeadline]);
  });
});
