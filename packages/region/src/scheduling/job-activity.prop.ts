import { expect, test } from '@jest/globals';
import { CoreScheduler, type CoreState } from '@steppe/scheduler';
import fc from 'fast-check';
import { allocationRow, evaluationRow } from '../testing/job-rows-of.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { jobStatus } from './job-status.js';
import { putDesiredAllocations, putEvaluations, putReportedAllocations } from './region-writes.js';

const id = fc.constantFrom('a', 'b', 'c', 'd', 'e');
// One id is a prefix of the other.
const JOB_IDS = ['web', 'web2'];
const jobId = fc.constantFrom(...JOB_IDS);
const allocation = fc
  .record({
    id,
    jobId,
    evalId: id,
    desiredStatus: fc.constantFrom('run', 'run', 'stop'),
    clientStatus: fc.constantFrom('running', 'complete', 'failed'),
  })
  .map((each) => allocationRow('', { ...each, id: each.jobId + each.id, evalId: each.jobId + each.evalId }));
const evaluation = fc
  .record({ id, jobId, status: fc.constantFrom('pending', 'blocked', 'complete', 'complete', 'failed') })
  .map((each) => evaluationRow('', { ...each, id: each.jobId + each.id }));
const write = fc.record({
  desired: fc.array(allocation, { maxLength: 3 }),
  reported: fc.array(allocation, { maxLength: 3 }),
  evaluations: fc.array(evaluation, { maxLength: 2 }),
});

const where = <T>(rows: Iterable<T>, field: keyof T, value: string): readonly T[] =>
  [...rows].filter((row) => row[field] === value);

/** The ids that a forced garbage collection would delete. */
async function garbageIn(state: CoreState, { clock, logger }: RegionFixture): Promise<readonly unknown[]> {
  const deleted: unknown[] = [];
  const note = async (...ids: readonly unknown[]): Promise<void> => void deleted.push(ids);
  const store = {
    state: () => state,
    deleteEvaluations: note,
    deleteJobs: note,
    deleteNodes: note,
    deleteDeployments: note,
  };
  await new CoreScheduler({}, { store, clock, logger }).process({ jobId: 'force-gc' });
  return deleted;
}

test('job status and garbage collection give the same results as reading all rows', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(write, { maxLength: 25, size: 'max' }), async (writes) => {
      const region = new RegionFixture({ isScheduling: false });
      await region.start();
      for (const each of JOB_IDS) await region.run({ ID: each });
      await region.store.writeEvaluations(region.evaluations().map((each) => ({ ...each, status: 'complete' })));
      for (const { desired, reported, evaluations } of writes) {
        await region.state.transact((tx) => {
          putDesiredAllocations(tx, desired);
          putReportedAllocations(tx, reported);
          putEvaluations(tx, evaluations);
        });
        const view = region.store.state();
        for (const job of view.jobs()) {
          const own = region.evaluations().filter((each) => each.jobId === job.id);
          expect(job.status).toBe(jobStatus(job, region.allocations(job.id), own));
        }
        const tables: CoreState = {
          evaluations: () => view.evaluations(),
          allocations: () => view.allocations(),
          jobs: () => view.jobs(),
          nodes: () => view.nodes(),
          deployments: () => view.deployments(),
          hasTag: () => false,
          hasClaims: () => false,
          lookup: () => ({
            job: ({ id }) => where(view.jobs(), 'id', id)[0],
            allocation: (id) => where(view.allocations(), 'id', id)[0],
            evaluationsOfJob: ({ id }) => where(view.evaluations(), 'jobId', id),
            allocationsOfJob: ({ id }) => where(view.allocations(), 'jobId', id),
            allocationsOfEvaluation: (id) => where(view.allocations(), 'evalId', id),
            allocationsOfNode: (id) => where(view.allocations(), 'nodeId', id),
            deploymentsOfJob: ({ id }) => where(view.deployments(), 'jobId', id),
          }),
        };
        expect(await garbageIn(view, region)).toEqual(await garbageIn(tables, region));
      }
      await region.stop();
    }),
    { numRuns: 50 },
  );
});
