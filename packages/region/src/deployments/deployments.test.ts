import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Allocation, Deployment } from '@steppe/domain';
import { DEPLOYMENT_TEXTS } from '@steppe/domain/internal';
import { MemoryEngine } from '@steppe/state';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { deploy, PROGRESS_MS, type DeployOptions } from '../testing/deploy.js';
import { RegionFixture } from '../testing/region-fixture.js';

/** Limits the size of a transaction, as etcd does. */
class SmallEngine extends MemoryEngine {
  override readonly limits = { mutations: 127, bytes: 1_048_576 };
}

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false, engine: new SmallEngine() });
  await region.start();
  await region.addNode('n1');
});
afterEach(() => region.stop());

const deployment = (id: string): Deployment | undefined => region.state.snapshot().get(DEPLOYMENTS, id);
const groupOf = (id: string) => deployment(id)?.taskGroups['front'];

async function start(options: DeployOptions = {}) {
  await region.run();
  const id = await deploy(region, options);
  return { id, ids: region.allocations().map((each) => each.id) };
}

test('health by request is counted, and evaluated at once', async () => {
  const { id, ids } = await start();
  const [first = '', second = ''] = ids;
  const written = await region.deployments.setHealth(id, { healthy: [first], unhealthy: [] });
  expect(written).toMatchObject({ evalCreateIndex: written.index, revertedJobVersion: undefined });
  expect(region.evaluations().find((each) => each.id === written.evalId)).toMatchObject({ deploymentId: id });
  expect(groupOf(id)).toMatchObject({ healthyAllocs: 1, unhealthyAllocs: 0 });
  expect(region.allocation(first)?.deploymentStatus).toMatchObject({ healthy: true, modifyIndex: written.index });
  // Later health reports of the node are ignored.
  await region.report({ id: first, nodeId: 'n1' }, 'failed', { isHealthy: false, atMs: 1 });
  expect(groupOf(id)).toMatchObject({ healthyAllocs: 1, unhealthyAllocs: 0 });
  await region.deployments.setHealth(id, { healthy: [second], unhealthy: [first] });
  expect(deployment(id)).toMatchObject({ status: 'failed', statusDescription: DEPLOYMENT_TEXTS.unhealthyAllocations });
  expect(groupOf(id)).toMatchObject({ healthyAllocs: 1, unhealthyAllocs: 1 });
});

test('a pause stops the deadline, and resuming gives the full time again', async () => {
  const { id } = await start();
  expect(await region.deployments.pause(id, true)).toMatchObject({ evalId: '', evalCreateIndex: 0 });
  await region.deployments.pause(id, true);
  await region.settle(2 * PROGRESS_MS);
  expect(deployment(id)).toMatchObject({ status: 'paused', statusDescription: DEPLOYMENT_TEXTS.paused });
  const { evalId } = await region.deployments.pause(id, false);
  expect(evalId).not.toBe('');
  await region.settle(PROGRESS_MS - 1);
  expect(deployment(id)).toMatchObject({ status: 'running', statusDescription: DEPLOYMENT_TEXTS.running });
  await region.settle(10);
  expect(deployment(id)?.status).toBe('failed');
});

test('a resumed deployment says again that it needs a promotion', async () => {
  const { id } = await start({ isCanary: true });
  await region.deployments.pause(id, true);
  await region.deployments.pause(id, false);
  expect(deployment(id)?.statusDescription).toBe(DEPLOYMENT_TEXTS.needsPromotion);
});

test('promotes only healthy canaries', async () => {
  const { id, ids } = await start({ isCanary: true });
  await region.deployments.setHealth(id, { healthy: ids.slice(1), unhealthy: [] });
  await expect(region.deployments.promote(id, { groups: 'all' })).rejects.toThrow(
    '1 error occurred:\n\t* Task group "front" has 1/2 healthy allocations',
  );
  await region.deployments.promote(id, { groups: [] });
  expect(groupOf(id)?.promoted).toBe(false);
  await region.deployments.setHealth(id, { healthy: ids, unhealthy: [] });
  await region.deployments.promote(id, { groups: ['front'] });
  expect(deployment(id)?.statusDescription).toBe(DEPLOYMENT_TEXTS.running);
  expect(groupOf(id)?.promoted).toBe(true);
});

test('promotes more canaries than the engine can write at once', async () => {
  const { id, ids } = await start({ isCanary: true, count: 300 });
  for (let at = 0; at < 300; at += 100) {
    await region.deployments.setHealth(id, { healthy: ids.slice(at, at + 100), unhealthy: [] });
  }
  const { evalId } = await region.deployments.promote(id, { groups: 'all' });
  expect(region.evaluations().some((each) => each.id === evalId)).toBe(true);
  expect(groupOf(id)?.promoted).toBe(true);
  expect(region.allocations().some(({ deploymentStatus }) => deploymentStatus?.canary)).toBe(false);
});

test('fails a deployment, which then accepts no changes', async () => {
  const { id, ids } = await start();
  await region.deployments.fail(id);
  expect(deployment(id)).toMatchObject({ status: 'failed', statusDescription: DEPLOYMENT_TEXTS.failedByRequest });
  const { deployments } = region;
  await expect(deployments.fail(id)).rejects.toThrow("can't fail terminal deployment");
  await expect(deployments.pause(id, true)).rejects.toThrow("can't pause terminal deployment");
  await expect(deployments.pause(id, false)).rejects.toThrow("can't resume terminal deployment");
  await expect(deployments.promote(id, { groups: 'all' })).rejects.toThrow("can't promote terminal deployment");
  await expect(deployments.setHealth(id, { healthy: ids, unhealthy: [] })).rejects.toThrow(
    "can't set health of allocations for a terminal deployment",
  );
});

test('refuses what makes no sense', async () => {
  const { id } = await start();
  await region.run({ ID: 'other' });
  const other = await deploy(region, { jobId: 'other' });
  const { deployments } = region;
  const foreign = (region.allocations('other')[0] as Allocation).id;
  await expect(deployments.fail('none')).rejects.toMatchObject({ code: 'DEPLOYMENT_NOT_FOUND' });
  await expect(deployments.promote(id, { groups: ['none'] })).rejects.toMatchObject({ code: 'DEPLOYMENT_REFUSED' });
  await expect(deployments.setHealth(id, { healthy: [], unhealthy: [] })).rejects.toThrow('at least one');
  await expect(deployments.setHealth(id, { healthy: ['x'], unhealthy: [] })).rejects.toThrow('unknown alloc "x"');
  await expect(deployments.setHealth(id, { healthy: [foreign], unhealthy: [] })).rejects.toThrow(
    `alloc "${foreign}" is not part of deployment "${id}"`,
  );
  await expect(deployments.setHealth(other, { healthy: [foreign], unhealthy: [foreign] })).rejects.toThrow('cannot be');
});
