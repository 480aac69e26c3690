import { afterEach, expect, jest, test } from '@jest/globals';
import type { Allocation, Evaluation } from '@steppe/domain';
import { DEPLOYMENT_WIRE } from '@steppe/domain/internal';
import { CoreScheduler } from '@steppe/scheduler';
import { EVALUATIONS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state/internal';
import { allocationRow, evaluationRow } from '../testing/job-rows-of.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { putDesiredAllocations, putEvaluations, putReportedAllocations } from './region-writes.js';
import { decisiveDeployments } from './threads/decisive-deployments.js';

afterEach(() => void jest.restoreAllMocks());

/** Counts the rows that snapshots and transactions read through ranges and indexes from now on. */
function countReads(reader: StateReader): { rows: number } {
  const count = { rows: 0 };
  type Read = (...parameters: unknown[]) => Iterable<unknown>;
  const prototype = Object.getPrototypeOf(reader) as Record<'find' | 'ordered' | 'range' | 'rows', Read>;
  function* counted(rows: Iterable<unknown>): Iterable<unknown> {
    for (const row of rows) {
      count.rows += 1;
      yield row;
    }
  }
  for (const method of ['find', 'ordered', 'range', 'rows'] as const) {
    const read = prototype[method];
    jest.spyOn(prototype, method).mockImplementation(function (this: unknown, ...parameters) {
      const rows = counted(read.apply(this, parameters));
      return method === 'rows' ? [...rows] : rows;
    });
  }
  return count;
}

interface Workload {
  readonly allocation?: Partial<Allocation>;
  /** Each allocation has an evaluation only if this is given. */
  readonly evaluation?: Partial<Evaluation>;
  prepare?(region: RegionFixture): Promise<unknown>;
  run(region: RegionFixture): Promise<unknown>;
}

/** The number of rows that a workload reads for a job with `size` allocations. */
async function rowsRead(size: number, workload: Workload): Promise<number> {
  const { allocation, evaluation } = workload;
  const region = new RegionFixture({ isScheduling: false });
  await region.start();
  await region.run();
  await region.state.transact((tx) => {
    const ids = Array.from({ length: size }, (_, at) => `${at}`.padStart(4, '0'));
    putDesiredAllocations(
      tx,
      ids.map((id) => allocationRow(id, { evalId: 'first', ...allocation })),
    );
    putEvaluations(tx, [evaluationRow('first')]);
    if (evaluation !== undefined) for (const id of ids) tx.put(EVALUATIONS, evaluationRow(id, evaluation));
  });
  await workload.prepare?.(region);
  const count = countReads(region.state.snapshot());
  await workload.run(region);
  const { rows } = count;
  jest.restoreAllMocks();
  await region.stop();
  return rows;
}

async function completeOneByOne(region: RegionFixture): Promise<void> {
  for (const each of region.allocations()) {
    await region.state.transact((tx) => putReportedAllocations(tx, [{ ...each, clientStatus: 'complete' }]));
  }
  expect(region.job()?.status).not.toBe('running');
}

test.each<[string, Workload]>([
  ['finish', { evaluation: {}, run: completeOneByOne }],
  ['end after they were stopped', { allocation: { desiredStatus: 'stop' }, evaluation: {}, run: completeOneByOne }],
])('allocations that %s one by one read a few rows each', async (_, workload) => {
  for (const size of [30, 300]) expect(await rowsRead(size, workload)).toBeLessThan(8 * size);
});

const writeEvaluation = (region: RegionFixture) => region.store.writeEvaluations([evaluationRow('new')]);

async function addDeployment(region: RegionFixture): Promise<void> {
  const { createIndex: jobCreateIndex = 0, jobModifyIndex = 0 } = region.job() ?? {};
  const deployment = { ...DEPLOYMENT_WIRE.empty, id: 'd', namespace: 'default', jobId: 'web', status: 'running' };
  await region.state.transact((tx) => tx.put(DEPLOYMENTS, { ...deployment, jobCreateIndex, jobModifyIndex }));
  await region.settle(100);
}

async function report(region: RegionFixture, changes: Partial<Allocation>): Promise<void> {
  await region.state.transact((tx) => tx.put(ALLOCATIONS, allocationRow('0001', { deploymentId: 'd', ...changes })));
  await region.settle(100);
}

const HEALTHY = { deploymentStatus: { healthy: true, timestampMs: 0, canary: false, modifyIndex: 0 } };

async function collectGarbage({ store, clock, logger }: RegionFixture): Promise<void> {
  const scheduler = new CoreScheduler({ evalThresholdMs: 0 }, { store, clock, logger });
  for (const jobId of ['eval-gc', 'job-gc', 'node-gc', 'deployment-gc']) await scheduler.process({ jobId });
}

test.each<[string, Workload]>([
  ['writing an evaluation after many', { evaluation: {}, run: writeEvaluation }],
  ['writing an evaluation among pending ones', { evaluation: { status: 'pending' }, run: writeEvaluation }],
  ['delivering an evaluation', { evaluation: {}, run: async ({ store }) => store.jobEvalIndex('default', 'web') }],
  ['a report without health during a deployment', { prepare: addDeployment, run: (region) => report(region, {}) }],
  [
    'a health report while the next step of the deployment is scheduled',
    {
      prepare: (region) => addDeployment(region).then(() => report(region, HEALTHY)),
      run: (region) => report(region, HEALTHY),
    },
  ],
  ['garbage collection while all allocations run', { run: collectGarbage }],
])('%s reads as many rows for a job of ten times the size', async (_, workload) => {
  expect(await rowsRead(500, workload)).toBe(await rowsRead(50, workload));
});

test('a thread gets only the deployments that decide something, and reads no others', async () => {
  const region = new RegionFixture({ isScheduling: false });
  await region.start();
  await region.run();
  const statuses = ['paused', 'cancelled', ...Array.from({ length: 50 }, () => 'successful'), 'cancelled', 'failed'];
  for (const [at, status] of statuses.entries()) {
    const deployment = { ...DEPLOYMENT_WIRE.empty, id: `d${at}`, namespace: 'default', jobId: 'web', status };
    await region.state.transact((tx) => tx.put(DEPLOYMENTS, deployment));
  }
  const canary = allocationRow('c', {
    deploymentId: 'd1',
    deploymentStatus: { ...HEALTHY.deploymentStatus, canary: true },
  });
  const snapshot = region.state.snapshot();
  const job = region.job();
  const count = countReads(snapshot);
  const found = decisiveDeployments(snapshot, { namespace: 'default', id: 'web' }, { job, allocations: [canary] });
  expect(found.map(({ id }) => id)).toEqual(['d53', 'd51', 'd1', 'd0']);
  expect(count.rows).toBe(3);
  await region.stop();
});
