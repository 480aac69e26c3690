import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION } from '@steppe/domain/internal';
import { SCHEDULER_CONFIGURATION } from '@steppe/state/internal';
import { RegionFixture } from '../testing/region-fixture.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
  await region.state.transact((tx) => {
    const preemption = { service: true, batch: false, system: true, sysbatch: false };
    tx.put(SCHEDULER_CONFIGURATION, { ...DEFAULT_SCHEDULER_CONFIGURATION, preemption });
  });
});
afterEach(() => region.stop());

/** Registers a job that needs most of a node. */
async function register(ID: string, Priority: number, changes: object = {}): Promise<void> {
  const task = { Name: 'main', Driver: 'raw_exec', Resources: { CPU: 3_000, MemoryMB: 50 } };
  await region.run({ ID, Priority, ...changes }, { Tasks: [task] });
  await region.settle();
}

test('a more important job takes the place of another one, which returns when there is room', async () => {
  await register('low', 20);
  await region.startAll('low');
  await register('high', 70);
  const [placed] = region.live('high');
  const [evicted] = region.allocations('low');
  expect(evicted).toMatchObject({
    desiredStatus: 'evict',
    preemptedByAllocation: placed?.id,
    // The node learns about it from this index.
    allocModifyIndex: placed?.createIndex,
  });
  const ofLow = region.evaluations().filter(({ jobId }) => jobId === 'low');
  expect(ofLow.filter(({ createIndex }) => createIndex === placed?.createIndex)).toMatchObject([
    { triggeredBy: 'preemption', status: 'complete' },
  ]);
  expect(ofLow.filter(({ status }) => status === 'blocked')).toHaveLength(1);
  if (evicted !== undefined) await region.report(evicted, 'complete');
  await region.settle();
  expect(region.live('low')).toEqual([]);

  await register('high', 70, { Stop: true });
  if (placed !== undefined) await region.report(placed, 'complete');
  await region.settle();
  expect(region.live('low')).toMatchObject([{ nodeId: 'n1', rescheduleTracker: undefined }]);
  expect(region.job('low')?.status).not.toBe('dead');
});

test('an evicted allocation returns without a second deployment of its version', async () => {
  const deployments = () =>
    region.store
      .state()
      .deploymentsOfJob('default', 'low')
      .map(({ status, taskGroups }) => {
        const { placedAllocs, healthyAllocs, desiredTotal } = taskGroups['front'] ?? {};
        return [status, desiredTotal, placedAllocs, healthyAllocs];
      });
  await register('low', 20);
  await region.startAll('low');
  const [first] = region.live('low') as [Allocation];
  await region.report(first, 'running', { isHealthy: true, atMs: region.clock.now() });
  await region.settle(5_000);
  expect(deployments()).toEqual([['successful', 1, 1, 1]]);
  await register('high', 70);
  expect(deployments()).toEqual([['successful', 1, 1, 1]]);
  await region.report(first, 'complete');
  const [high] = region.live('high') as [Allocation];
  await register('high', 70, { Stop: true });
  await region.report(high, 'complete');
  await region.settle();
  expect(region.live('low')).toHaveLength(1);
  expect(deployments()).toHaveLength(1);
});

test('nothing is evicted for a job that was stopped while it was planned', async () => {
  await register('low', 20);
  const { index } = region.state;
  const [low] = region.live('low');
  if (low === undefined) throw new Error('not placed');
  const high = { ...low, id: 'new', jobId: 'high', createIndex: 0, preemptedAllocations: [low.id] };
  const stop = { allocationId: low.id, desiredDescription: '', preemptedBy: high.id };
  const changes = { nodeUpdate: {}, nodeAllocation: { n1: [high] }, nodePreemptions: { n1: [stop] } };
  const plan = { ...changes, evalId: 'e', evalToken: '', priority: 70, snapshotIndex: index, allAtOnce: false };
  const result = { ...changes, rejectedNodes: [], refreshIndex: 0, allocIndex: 0 };
  const job = { namespace: 'default', id: 'high' };
  await region.store.write({ ...plan, job }, result, { isOver: false, next: async () => undefined } as never);
  expect(region.allocation(low.id)?.desiredStatus).toBe('run');
});
