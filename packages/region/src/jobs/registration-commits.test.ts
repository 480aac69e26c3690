import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { SETTINGS } from '../testing/launches.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { JobRegistry } from './job-registry.js';

const OPTIONS = {
  evalPriority: 0,
  enforceIndex: undefined,
  isManagement: false,
  preserveCounts: false,
  preserveResources: false,
};

let region: RegionFixture;
beforeEach(() => (region = new RegionFixture()).start());
afterEach(() => region.stop());

/** Registers jobs that place nothing, all at once. @returns for each commit, the tables of its rows */
async function register(length: number): Promise<readonly (readonly string[])[]> {
  const jobs = new JobRegistry(SETTINGS, region);
  const before = region.state.index;
  const task = { Name: 'main', Driver: 'raw_exec', Config: { command: '/bin/true' } };
  const job = { Name: 'idle', Type: 'batch', TaskGroups: [{ Name: 'main', Count: 0, Tasks: [task] }] };
  await Promise.all(
    Array.from({ length }, (_, i) => jobs.register(JOB_WIRE.decode({ ...job, ID: `job-${i}` }, 'Job'), OPTIONS)),
  );
  await region.settle();
  expect(region.evaluations().filter(({ status }) => status === 'complete')).toHaveLength(length);
  return (region.state.commitsAfter(before) ?? []).map(({ mutations }) =>
    mutations.map(({ table }) => table).toSorted(),
  );
}

test('a registration takes one commit, and the result of its evaluation another', async () => {
  expect(await register(1)).toEqual([
    ['evaluations', 'job_versions', 'jobs'],
    ['evaluations', 'jobs'],
  ]);
});

test('concurrent registrations share a commit, and so do the results of the two workers', async () => {
  const [first, ...results] = await register(32);
  expect(first).toHaveLength(3 * 32);
  expect(results).toHaveLength(16);
});
