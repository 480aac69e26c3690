import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state/internal';
import { deploy } from '../testing/deploy.js';
import { RegionFixture } from '../testing/region-fixture.js';

let region: RegionFixture;
let id: string;
let allocation: Allocation;
beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.start();
  await region.addNode('n1');
  await region.run();
  id = await deploy(region);
  allocation = region.allocations()[0] as Allocation;
});
afterEach(() => region.stop());

const groupOf = (deploymentId: string) => region.state.snapshot().get(DEPLOYMENTS, deploymentId)?.taskGroups['front'];
const tell = (isHealthy: boolean, deploymentId?: string) =>
  region.report(allocation, 'running', { isHealthy, atMs: 5, ...(deploymentId === undefined ? {} : { deploymentId }) });

test('the first health of an allocation is counted in the write that stores it', async () => {
  await tell(true);
  const row = region.state.snapshot().get(DEPLOYMENTS, id);
  const health = region.allocation(allocation.id)?.deploymentStatus;
  expect(health).toEqual({ healthy: true, timestampMs: 5, canary: false, modifyIndex: row?.modifyIndex });
  await tell(false);
  expect(groupOf(id)).toMatchObject({ healthyAllocs: 1, unhealthyAllocs: 0 });
});

test('each deployment of an allocation has its own health', async () => {
  await tell(true, id);
  const next = await deploy(region, { count: 0 });
  // An in-place update moves the allocation.
  const moved = { ...allocation, deploymentId: next, deploymentStatus: undefined };
  await region.state.transact((tx) => tx.put(ALLOCATIONS, moved));
  // The node has not seen the update yet.
  await tell(true, id);
  expect(region.allocation(allocation.id)?.deploymentStatus).toBeUndefined();
  await tell(false, next);
  expect([groupOf(id), groupOf(next)]).toMatchObject([
    { healthyAllocs: 1, unhealthyAllocs: 0 },
    { healthyAllocs: 0, unhealthyAllocs: 1 },
  ]);
});

test('health is counted even in a deployment that has ended', async () => {
  await region.deployments.fail(id);
  await tell(false);
  expect(groupOf(id)?.unhealthyAllocs).toBe(1);
});
