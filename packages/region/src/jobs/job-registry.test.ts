import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { DEPLOYMENT_WIRE } from '@steppe/domain/internal';
import { JOB_VERSIONS, MemoryEngine } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state/internal';
import { RegionFixture } from '../testing/region-fixture.js';
import { JobRegistry } from './job-registry.js';

/** Limits the size of a transaction, as etcd does. */
class SmallEngine extends MemoryEngine {
  override readonly limits = { mutations: 127, bytes: 1_048_576 };
}

const SETTINGS = {
  region: 'global',
  defaultPriority: 50,
  maxPriority: 100,
  maxCount: 0,
  maxSourceBytes: 1_000_000,
  trackedVersions: 6,
};
const PURGE = { purge: true, evalPriority: 0, noShutdownDelay: false };

let region: RegionFixture;
beforeEach(() => {
  region = new RegionFixture({ engine: new SmallEngine() });
});
afterEach(() => region.stop());

test('a registration takes one commit of three rows, and its evaluation one more', async () => {
  await region.start();
  const { state, clock, random } = region;
  const commits: unknown[] = [];
  state.onDidCommit((commit) => commits.push(commit?.mutations.map(({ table }) => table)));
  const group = { Name: 'main', Count: 0, Tasks: [{ Name: 'main', Driver: 'raw_exec' }] };
  const job = JOB_WIRE.decode({ ID: 'web', Name: 'web', Type: 'batch', TaskGroups: [group] }, 'Job');
  await new JobRegistry(SETTINGS, { state, clock, random }).register(job, {
    enforceIndex: undefined,
    evalPriority: 0,
    isManagement: true,
    preserveCounts: false,
    preserveResources: false,
  });
  await region.settle();
  expect(commits).toEqual([
    ['job_versions', 'jobs', 'evaluations'],
    ['evaluations', 'jobs'],
  ]);
});

test('purges a job with more allocations and deployments than the engine can delete at once', async () => {
  await region.start();
  for (let i = 0; i < 8; i += 1) await region.addNode(`n${i}`);
  await region.run({}, { Count: 200, Tasks: [{ Name: 'main', Driver: 'raw_exec', Resources: { CPU: 10 } }] });
  await region.settle();
  expect(region.live()).toHaveLength(200);
  const { state, clock, random } = region;
  const old = { ...DEPLOYMENT_WIRE.empty, namespace: 'default', jobId: 'web', status: 'cancelled' };
  for (let half = 0; half < 2; half += 1) {
    await state.transact((tx) => {
      for (let i = 0; i < 80; i += 1) tx.put(DEPLOYMENTS, { ...old, id: `${half}-${i}` });
    });
  }
  const jobs = new JobRegistry(SETTINGS, { state, clock, random });
  const { evalId } = await jobs.deregister({ namespace: 'default', id: 'web' }, PURGE);
  await region.settle();
  expect([ALLOCATIONS, DEPLOYMENTS, JOB_VERSIONS].map((table) => state.snapshot().count(table))).toEqual([0, 0, 0]);
  expect(region.evaluations().find(({ id }) => id === evalId)).toMatchObject({ status: 'complete' });
});
