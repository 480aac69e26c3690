import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Allocation, Job } from '@steppe/domain';
import { latestDeployment } from '../deployments/deployment-rows.js';
import { SETTINGS } from '../testing/launches.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { JobRegistry } from './job-registry.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
  await region.run({ Name: 'web' }, { ReschedulePolicy: { Attempts: 0, Unlimited: false } });
  await region.settle();
});
afterEach(() => region.stop());

/** Submits the stored job. @returns the versions that run afterwards */
async function resubmit() {
  const options = {
    isManagement: true,
    enforceIndex: undefined,
    evalPriority: 0,
    preserveCounts: false,
    preserveResources: false,
  };
  await new JobRegistry(SETTINGS, region).register(region.job() as Job, options);
  await region.settle();
  return region.live().map(({ jobVersion }) => jobVersion);
}

test('an unchanged job is deployed again only if its deployment has failed', async () => {
  expect(await resubmit()).toEqual([0]);
  await region.deployments.fail(latestDeployment(region.state.snapshot(), region.job() as Job)?.id ?? '');
  expect(await resubmit()).toEqual([1]);
  expect(await resubmit()).toEqual([1]);
});

test('an unchanged service without reschedule attempts runs again', async () => {
  await region.passAll();
  await region.settle(3_000);
  await region.report(region.live()[0] as Allocation, 'failed');
  await region.settle();
  expect(region.job()).toMatchObject({ status: 'dead', stable: true });
  expect(await resubmit()).toEqual([1]);
});
