import { describe, expect, test } from '@jest/globals';
import type { Job } from '@steppe/domain';
import { groupOf, jobOf } from '../testing/job-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

interface Wanted {
  readonly priority: number;
  readonly cpu?: number;
  readonly type?: string;
  readonly count?: number;
  readonly port?: number;
}

const job = (id: string, { priority, cpu = 4_000, type = 'service', count = 1, port }: Wanted): Job => {
  const Networks = port === undefined ? [] : [{ ReservedPorts: [{ Label: 'http', Value: port }] }];
  const task = { Resources: { CPU: cpu, MemoryMB: 100 } };
  return jobOf({ ID: id, Priority: priority, Type: type, TaskGroups: [groupOf({ Count: count, Networks }, task)] });
};

/** Registers jobs one after the other on nodes of 4,000 MHz. Only the last one may preempt others. */
async function registered(jobs: Readonly<Record<string, Wanted>>, { nodes = 1, isOn = true } = {}) {
  const harness = new SchedulerHarness({ nodes });
  const off = { service: false, batch: false, system: false, sysbatch: false };
  harness.region.configure({ preemption: off });
  const all = Object.entries(jobs);
  for (const [i, [id, wanted]] of all.entries()) {
    const { type } = harness.job(job(id, wanted));
    if (isOn && i === all.length - 1) harness.region.configure({ preemption: { ...off, [type]: true } });
    await harness.process({ jobId: id, type, priority: wanted.priority });
    harness.report(harness.live(id), { clientStatus: 'running' });
  }
  return harness;
}

/** Ids of the jobs with preempted allocations. */
const losers = (harness: SchedulerHarness): readonly string[] =>
  harness.region
    .allocations()
    .filter(({ desiredStatus }) => desiredStatus === 'evict')
    .map(({ jobId }) => jobId)
    .toSorted();

describe('preemption', () => {
  test.each(['service', 'batch', 'system', 'sysbatch'])(
    'lets a %s job evict others whose priority is lower by ten, if it is switched on for its type',
    async (type) => {
      const high = { priority: 50, type };
      expect(losers(await registered({ low: { priority: 40 }, high }))).toEqual(['low']);
      expect(losers(await registered({ low: { priority: 41 }, high }))).toEqual([]);
      expect(losers(await registered({ low: { priority: 40 }, high }, { isOn: false }))).toEqual([]);
    },
  );

  test('is on for system jobs by default, and off for others', async () => {
    for (const [type, expected] of [
      ['system', ['low']],
      ['service', []],
    ] as const) {
      const harness = new SchedulerHarness({ nodes: 1 });
      harness.job(job('low', { priority: 20 }));
      await harness.process({ jobId: 'low' });
      harness.job(job('high', { priority: 50, type }));
      await harness.process({ jobId: 'high', type });
      expect(losers(harness)).toEqual(expected);
    }
  });

  test('records on both sides who made room for whom, and asks for another place', async () => {
    const harness = await registered({ low: { priority: 20 }, high: { priority: 50 } });
    const [placed] = harness.live('high');
    const [preempted] = harness.allocations('low');
    expect(placed?.preemptedAllocations).toEqual([preempted?.id]);
    expect(placed?.metrics?.scoreMetaData[0]?.scores).toHaveProperty('preemption');
    expect(preempted).toMatchObject({
      desiredStatus: 'evict',
      desiredDescription: `Preempted by alloc ID ${placed?.id}`,
      preemptedByAllocation: placed?.id,
      clientStatus: 'running',
      modifyIndex: placed?.createIndex,
    });
    const evaluations = harness.region.evaluationsOf({ namespace: 'default', jobId: 'low' });
    expect(evaluations.filter(({ triggeredBy }) => triggeredBy === 'preemption')).toMatchObject([
      { status: 'pending', priority: 20, type: 'service', createIndex: placed?.createIndex },
    ]);
    expect(harness.updated.at(-1)?.planAnnotations).toMatchObject({ desiredTgUpdates: { front: { Preemptions: 1 } } });
  });

  test('evicts one large allocation rather than several small ones', async () => {
    const small = { cpu: 200, priority: 10 };
    const others = {
      one: small,
      two: { ...small, cpu: 300 },
      large: { ...small, cpu: 1_100 },
      rest: { cpu: 2_400, priority: 60 },
    };
    expect(losers(await registered({ ...others, high: { priority: 50, cpu: 1_000 } }))).toEqual(['large']);
  });

  test('spares higher priorities if the lowest one has enough', async () => {
    const others = { middle: { priority: 30, cpu: 2_000 }, low: { priority: 10, cpu: 2_000 } };
    expect(losers(await registered({ ...others, high: { priority: 50, cpu: 1_000 } }))).toEqual(['low']);
  });

  test('evicts the holder of a static port, but only if it is much less important', async () => {
    const low = { priority: 20, cpu: 100, port: 80 };
    const other = { priority: 10, cpu: 100 };
    const high = { priority: 50, cpu: 100, port: 80 };
    expect(losers(await registered({ low, other, high }))).toEqual(['low']);
    expect(losers(await registered({ low: { ...low, priority: 45 }, other, high }))).toEqual([]);
  });

  test('prefers a node with room to one where something is lost', async () => {
    const harness = await registered(
      { low: { priority: 20, count: 2 }, high: { priority: 50, count: 2 } },
      { nodes: 3 },
    );
    expect(harness.live('high')).toHaveLength(2);
    expect(losers(harness)).toEqual(['low']);
  });

  test('moves an evicted allocation to another node, without using up a reschedule attempt', async () => {
    const harness = await registered({ low: { priority: 20 }, high: { priority: 50 } });
    harness.node('new');
    await harness.process({ jobId: 'low', triggeredBy: 'preemption' });
    expect(harness.live('low')).toMatchObject([
      { nodeId: 'new', previousAllocation: harness.allocations('low')[0]?.id, rescheduleTracker: undefined },
    ]);
  });

  test('evicts no more while an evicted allocation is still ending', async () => {
    const others = { one: { priority: 20, cpu: 2_000 }, two: { priority: 20, cpu: 2_000 } };
    const harness = await registered({ ...others, high: { priority: 50, cpu: 1_000 } });
    expect(losers(harness)).toHaveLength(1);
    harness.job(job('next', { priority: 50, cpu: 1_000 }));
    await harness.process({ jobId: 'next' });
    expect(harness.live('next')).toHaveLength(1);
    expect(losers(harness)).toHaveLength(1);
  });
});
