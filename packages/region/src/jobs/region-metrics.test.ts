import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { JOB_WIRE, STORED_ALLOCATION_WIRE, type Job } from '@steppe/domain';
import { ALLOC_METRIC_WIRE, EVALUATION_WIRE } from '@steppe/domain/internal';
import { MetricsRegistry } from '@steppe/runtime';
import { EVALUATIONS, JOB_VERSIONS, JOBS, StateSnapshot } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { RegionFixture } from '../testing/region-fixture.js';
import { jobSummary } from './job-summary.js';
import { JobTallyCache } from './job-tally-cache.js';
import { RegionMetrics } from './region-metrics.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.state.start();
  await new JobTallyCache(region).start();
});
afterEach(async () => {
  jest.restoreAllMocks();
  await region.state.stop();
});

const namespace = 'default';
const SPEC = JOB_WIRE.decode(
  { Namespace: namespace, TaskGroups: [{ Name: 'g', Tasks: [{ Name: 't', Resources: { CPU: 100 } }] }] },
  'Job',
);
const CHILD = { parentId: 'p', dispatched: true };

const putJob = (id: string, status: string, changes: Partial<Job> = {}) =>
  region.state.transact((tx) => {
    tx.put(JOB_VERSIONS, { ...SPEC, id, type: 'batch', ...changes });
    tx.put(JOBS, { namespace, id, version: 0, status });
  });

const putAllocations = (jobId: string, count: number, clientStatus: 'pending' | 'running') =>
  region.state.transact((tx) => {
    const common = { namespace, jobId, nodeId: 'n', taskGroup: 'g', desiredStatus: 'run', clientStatus } as const;
    for (let n = 0; n < count; n += 1)
      tx.put(ALLOCATIONS, { ...STORED_ALLOCATION_WIRE.empty, ...common, id: `${jobId}${n}` });
  });

const block = (jobId: string) =>
  region.state.transact((tx) => {
    const metric = { ...ALLOC_METRIC_WIRE.empty, nodesAvailable: { dc1: 1 }, dimensionExhausted: { cpu: 1 } };
    const blocked = { status: 'blocked', queuedAllocations: { g: 2 }, failedTgAllocs: { g: metric } };
    tx.put(EVALUATIONS, { ...EVALUATION_WIRE.empty, id: jobId, namespace, jobId, ...blocked });
  });

/** Collects metrics. @returns a function that returns the values of a gauge by job */
async function collect(omitDispatched = false) {
  const registry = new MetricsRegistry({}, region);
  await new RegionMetrics({ omitDispatched }, region).collect(registry);
  return (name: string) =>
    Object.fromEntries(
      registry
        .latest()
        .gauges.filter((gauge) => gauge.name === `nomad.${name}`)
        .map(({ labels, value }) => [labels['job'] ?? '', value]),
    );
}

test('dead children are counted, but have no series', async () => {
  await putJob('ended', 'dead');
  await putJob('p/dispatch-1', 'dead', CHILD);
  await putJob('p/dispatch-2', 'running', CHILD);
  await putJob('q/periodic-1', 'dead', { parentId: 'q' });
  const gauge = await collect();
  expect(Object.keys(gauge('job_summary.running'))).toEqual(['ended', 'p/dispatch-2']);
  expect(gauge('job_status.dead')).toEqual({ '': 3 });
});

test('omitted dispatched jobs still count in the sums of blocked resources', async () => {
  await putJob('plain', 'pending');
  await putJob('p/dispatch-1', 'pending', CHILD);
  for (const id of ['plain', 'p/dispatch-1', 'purged']) await block(id);
  expect((await collect())('blocked_evals.job.cpu')).toEqual({ plain: 200, 'p/dispatch-1': 200 });
  const gauge = await collect(true);
  expect(gauge('job_summary.queued')).toEqual({ plain: 2 });
  expect(gauge('blocked_evals.job.cpu')).toEqual({ plain: 200 });
  expect(gauge('blocked_evals.cpu')).toEqual({ '': 400 });
});

test('a summary that was read before follows changes without reading the rows of its job', async () => {
  await putJob('web', 'running');
  await putAllocations('web', 50, 'pending');
  await collect();
  const find = jest.spyOn(StateSnapshot.prototype, 'find');
  await putAllocations('web', 20, 'running');
  await block('web');
  expect((await collect())('job_summary.running')).toEqual({ web: 20 });
  const { Summary } = jobSummary(region.state.snapshot(), region.job() as Job, 1);
  expect(Summary).toMatchObject({ g: { Starting: 30, Running: 20, Queued: 2 } });
  expect(find.mock.calls.filter(([, index]) => index === 'job')).toEqual([]);
});
