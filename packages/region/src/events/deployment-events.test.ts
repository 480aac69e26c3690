import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Commit } from '@steppe/state';
import { markVersion } from '../scheduling/version-marks.js';
import { deploy, PROGRESS_MS, type DeployOptions } from '../testing/deploy.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { summarizeEvents } from '../testing/summarize-events.js';
import { StateEvents } from './state-events.js';

const WEB = { namespace: 'default', id: 'web' };

let region: RegionFixture;
let events: StateEvents;
let commits: Commit[];
beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  events = new StateEvents(region.state);
  commits = [];
  await events.start();
  region.state.onDidCommit((commit) => void (commit === undefined || commits.push(commit)));
  await region.start();
  await region.addNode('n1');
  await region.run();
});
afterEach(async () => {
  await region.stop();
  await events.stop();
});

const told = () => summarizeEvents(events, commits.splice(0));

/** Starts a deployment, and forgets the events until the job counts as running. */
async function start(options: DeployOptions): Promise<string> {
  const id = await deploy(region, options);
  await region.deployments.pause(id, false);
  told();
  return id;
}

test('requests that change a deployment name its events', async () => {
  const id = await start({ isCanary: true });
  const ids = region.allocations().map((each) => each.id);
  await region.deployments.setHealth(id, { healthy: ids, unhealthy: [] });
  await region.deployments.promote(id, { groups: 'all' });
  await region.deployments.promote(id, { groups: [] });
  await region.deployments.pause(id, true);
  await region.deployments.pause(id, false);
  await region.deployments.fail(id);
  expect(told()).toEqual([
    'DeploymentAllocHealth: Evaluation Allocation Deployment',
    'DeploymentPromotion: Evaluation Allocation Deployment',
    'DeploymentPromotion: Evaluation Deployment',
    'DeploymentStatusUpdate: Deployment',
    'DeploymentStatusUpdate: Evaluation Deployment',
    'DeploymentStatusUpdate: Evaluation Deployment',
  ]);
});

test('the watcher’s own changes have the same names, and reports of health do not', async () => {
  await start({ count: 1, isCanary: true, group: { autoPromote: true } });
  const [canary] = region.allocations();
  if (canary === undefined) throw new Error('there is no canary');
  await region.report(canary, 'running', { isHealthy: true, atMs: region.clock.now() });
  expect(told()).toEqual([
    'AllocationUpdated: Allocation Deployment',
    'DeploymentPromotion: Evaluation Allocation Deployment',
  ]);
  const id = await start({ count: 1 });
  const replaced = region.allocations().find(({ deploymentId }) => deploymentId === id);
  await region.report(replaced ?? canary, 'running', { isHealthy: false, atMs: region.clock.now() });
  await region.settle(2_000);
  expect(told()).toEqual([
    'AllocationUpdated: Allocation Deployment',
    'AllocationUpdateDesiredStatus: Evaluation Allocation',
  ]);
  await region.settle(PROGRESS_MS);
  expect(told()).toContain('DeploymentStatusUpdate: Evaluation Deployment');
});

test('a revert belongs to the deployment that failed, and marks of versions have no events', async () => {
  await region.state.transact((tx) => markVersion(tx, WEB, 0, { stable: true }));
  await region.run({ Priority: 70 });
  const id = await start({ group: { autoRevert: true } });
  await region.deployments.fail(id);
  expect(region.job()).toMatchObject({ version: 2, priority: 50 });
  expect(told()).toEqual(['DeploymentStatusUpdate: Job Evaluation Deployment']);
  await region.state.transact((tx) => markVersion(tx, WEB, 2, { stable: false }));
  expect([commits.length, told()]).toEqual([1, []]);
});

test('a deployment is found by its job', async () => {
  const id = await deploy(region);
  const event = commits.flatMap((commit) => events.of(commit)).find(({ Topic }) => Topic === 'Deployment');
  expect(event).toMatchObject({
    Key: id,
    Namespace: 'default',
    FilterKeys: ['web'],
    Payload: { Deployment: { ID: id, JobID: 'web', TaskGroups: { front: { DesiredTotal: 2 } } } },
  });
  expect(event?.Payload).not.toHaveProperty('Deployment.NamedChange');
});
