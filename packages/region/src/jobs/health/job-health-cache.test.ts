import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { NAMESPACE_WIRE } from '@steppe/domain';
import { runSync, type Steps } from '@steppe/runtime/internal';
import { ALLOCATIONS, imageOf, imagePieces, NAMESPACES } from '@steppe/state/internal';
import { deleteJob } from '../../scheduling/job-rows.js';
import { RegionFixture } from '../../testing/region-fixture.js';
import { awaitHealth } from './await-health.js';
import { JobHealthCache } from './job-health-cache.js';
import { JobHealthMetrics } from './job-health-metrics.js';

const WEB = { namespace: 'default', id: 'web' };
const slicer = { run: <T>(steps: Steps<T>): T => runSync(steps) };

let region: RegionFixture;
let cache: JobHealthCache;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  cache = new JobHealthCache(region);
});
afterEach(async () => {
  await cache.stop();
  await region.stop();
});

function health(job = WEB) {
  runSync(cache.refresh());
  return cache.healthOf(job);
}

/** Starts a blocking query for the jobs with some statuses. */
function waitFor(...statuses: readonly string[]): { isAnswered: boolean } {
  runSync(cache.refresh());
  const indexNow = (): number => cache.listIndex(() => true, statuses);
  const options = { index: indexNow(), waitMs: 0, signal: new AbortController().signal };
  const query = { isAnswered: false };
  void awaitHealth({ indexNow }, options, { cache, clock: region.clock, slicer }).then(() => (query.isAnswered = true));
  return query;
}

async function runHealthy(): Promise<void> {
  await region.addNode('n1');
  await region.run();
  await region.settle();
  await region.passAll();
  await region.settle(5_000);
}

test('follows a job, and the changing cause of its blocked evaluation', async () => {
  await region.run();
  await region.settle();
  expect(health()).toMatchObject({
    status: 'blocked',
    reason: expect.stringContaining('The region has no client node'),
  });
  await region.addNode('n0', { drivers: {}, attributes: { 'kernel.name': 'linux' } });
  await region.settle();
  expect(health()?.reason).toContain('Driver "raw_exec" is not available');
  await region.addNode('n1');
  await region.settle();
  expect(health()?.status).toBe('deploying');
  await region.passAll();
  await region.settle(5_000);
  expect(health()).toMatchObject({ status: 'healthy', running: 1, desired: 1 });
});

test('a system job without nodes follows the nodes', async () => {
  await region.run({ Type: 'system', Datacenters: ['far'] });
  await region.settle();
  expect(health()?.reason).toBe('The region has no client node');
  await region.addNode('n1');
  expect(health()?.reason).toContain('datacenter "far"');
});

test('a parent follows its last child', async () => {
  await region.run({ Type: 'batch', ParameterizedJob: {} });
  expect(health()?.status).toBe('healthy');
  await region.run({ ID: 'web/dispatch-1-a', ParentID: 'web', Type: 'batch' });
  await region.settle();
  expect(health()).toMatchObject({ status: 'blocked', childId: 'web/dispatch-1-a' });
});

test('a blocking list wakes only when its answer changes', async () => {
  await runHealthy();
  const [all, healthy, failing] = [waitFor(), waitFor('healthy'), waitFor('failing')];
  await region.state.transact((tx) => {
    for (const each of region.live()) tx.put(ALLOCATIONS, { ...each, clientDescription: 'other' });
  });
  await region.settle();
  expect(all.isAnswered).toBe(false);
  await region.state.transact((tx) => deleteJob(tx, WEB));
  await region.settle();
  expect([all, healthy, failing].map(({ isAnswered }) => isAnswered)).toEqual([true, true, false]);
});

test('a blocking list wakes when a crash loop wears off', async () => {
  await runHealthy();
  const events = [290_000, 280_000].map((agoMs) => ({
    rescheduleTimeMs: region.clock.now() - agoMs - 15_000,
    previousAllocId: '',
    previousNodeId: '',
    delayMs: 0,
  }));
  await region.state.transact((tx) => {
    for (const each of region.live())
      tx.put(ALLOCATIONS, { ...each, rescheduleTracker: { events, lastReschedule: 'ok' } });
  });
  expect(health()?.status).toBe('degraded');
  const query = waitFor('degraded');
  await region.settle(6_000);
  expect([query.isAnswered, cache.healthOf(WEB)?.status]).toEqual([true, 'healthy']);
});

test('starts again when the state is replaced', async () => {
  const empty = region.state.snapshot();
  await runHealthy();
  expect(health()).toMatchObject({ status: 'healthy' });
  await region.state.replace(imageOf(empty.index, imagePieces(empty)));
  expect(health()).toBeUndefined();
});

test('forgets a deleted namespace, without lowering the index of a list', async () => {
  const job = { namespace: 'review', id: 'web' };
  await region.state.transact((tx) => tx.put(NAMESPACES, { ...NAMESPACE_WIRE.empty, name: 'review' }));
  await region.run({ Namespace: 'review' });
  await region.settle();
  expect(health(job)).toBeDefined();
  await region.state.transact((tx) => deleteJob(tx, job));
  const index = cache.listIndex(() => true, []);
  await region.state.transact((tx) => tx.delete(NAMESPACES, 'review'));
  const known: string[] = [];
  expect(cache.listIndex((namespace) => known.push(namespace) > 0, [])).toBe(index);
  expect(known).toEqual([]);
});

test('the metrics have one series for a job, with its current status', async () => {
  const { state, leadership, clock } = region;
  async function collect() {
    const series: unknown[] = [];
    const source = new JobHealthMetrics({ state, leadership, clock, health: cache });
    await source.collect({ setGauge: (_name, value, labels) => void series.push({ value, ...labels }) });
    return series;
  }
  await region.run();
  await region.settle();
  expect(await collect()).toEqual([{ value: 1, job: 'web', namespace: 'default', status: 'blocked' }]);
  await runHealthy();
  expect(await collect()).toMatchObject([{ status: 'healthy' }]);
});
