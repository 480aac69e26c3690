import { expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import { allocationOf } from '../testing/allocation-of.js';
import { jobOf } from '../testing/job-of.js';
import { MemoryRegion } from '../testing/memory-region.js';
import { planOf, type PlanParts } from '../testing/plan-of.js';
import { planWrites } from './plan-writes.js';

const NOW = 5_000;
function writes(parts: PlanParts, known: readonly Allocation[], job: 'runs' | 'stopped' | 'gone' = 'runs') {
  const region = new MemoryRegion(new SimClock());
  if (job !== 'gone') region.writeJob({ ...jobOf(), stop: job === 'stopped' });
  region.writeAllocations(known);
  const plan = planOf(parts);
  const result = { ...plan, rejectedNodes: [], refreshIndex: 0, allocIndex: 0 };
  return planWrites(region.state(), plan, result, NOW);
}

test('changes the desired state on a stop, and keeps what the node reported', () => {
  const there = allocationOf('a', { createTimeMs: 1 });
  expect(writes({ stop: [there] }, [there])).toMatchObject([
    {
      id: 'a',
      desiredStatus: 'stop',
      desiredDescription: 'stopped',
      clientStatus: 'running',
      modifyTimeMs: NOW,
      createTimeMs: 1,
    },
  ]);
  expect(writes({ stop: [{ ...there, as: 'lost' }] }, [there])).toMatchObject([{ clientStatus: 'lost' }]);
  const ended = allocationOf('a', { clientStatus: 'complete' });
  expect(writes({ stop: [{ ...there, as: 'lost' }] }, [ended])).toMatchObject([{ clientStatus: 'complete' }]);
  const preempted = allocationOf('a', { desiredStatus: 'evict' });
  expect(writes({ stop: [{ ...there, as: 'lost' }] }, [preempted])).toMatchObject([
    { desiredStatus: 'evict', clientStatus: 'lost' },
  ]);
});

test('links a replacement and the allocation that it replaces', () => {
  const old = allocationOf('old');
  const replacement = allocationOf('new', { previousAllocation: 'old' });
  expect(writes({ place: [replacement], stop: [old] }, [old])).toMatchObject([
    { id: 'old', desiredStatus: 'stop', nextAllocation: 'new' },
    { id: 'new', previousAllocation: 'old', createTimeMs: NOW, modifyTimeMs: NOW },
  ]);
});

test('writes no allocation for a job that was purged and registered again meanwhile', () => {
  expect(writes({ place: [allocationOf('old', { jobModifyIndex: 0 }), allocationOf('new')] }, [])).toMatchObject([
    { id: 'new' },
  ]);
});

test('writes stops but no new allocations for a stopped or purged job', () => {
  const there = allocationOf('a');
  for (const job of ['stopped', 'gone'] as const) {
    expect(writes({ place: [allocationOf('new')], stop: [there] }, [there], job)).toMatchObject([{ id: 'a' }]);
  }
});

test('keeps what the node reported meanwhile in a new version', () => {
  const seen = allocationOf('a');
  const now = { ...seen, clientStatus: 'failed', clientDescription: 'oom', createTimeMs: 3, createIndex: 4 };
  expect(writes({ place: [{ ...seen, jobVersion: 2 }] }, [now])).toMatchObject([
    { jobVersion: 2, clientStatus: 'failed', clientDescription: 'oom', createTimeMs: 3, createIndex: 4 },
  ]);
});

test('keeps the health that was reported meanwhile, unless the allocation moves to another deployment', () => {
  const seen = allocationOf('a', { deploymentId: 'd1' });
  const health = { healthy: true, timestampMs: 1, canary: false, modifyIndex: 1 };
  const transition = { migrate: true, reschedule: true, forceReschedule: false, noShutdownDelay: false };
  const now = { ...seen, deploymentStatus: health, desiredTransition: transition };
  expect(writes({ place: [{ ...seen, followupEvalId: 'e' }] }, [now])).toMatchObject([{ deploymentStatus: health }]);
  const [moved] = writes({ place: [{ ...seen, deploymentId: 'd2' }] }, [now]);
  expect(moved).toMatchObject({ deploymentId: 'd2', desiredTransition: { migrate: true, reschedule: false } });
  expect(moved?.deploymentStatus).toBeUndefined();
});

test('marks an allocation as unknown when its node disconnects, unless it has ended', () => {
  const seen = allocationOf('a');
  const unknown = { ...seen, clientStatus: 'unknown' };
  expect(writes({ place: [unknown] }, [seen])).toMatchObject([{ clientStatus: 'unknown' }]);
  expect(writes({ place: [unknown] }, [{ ...seen, clientStatus: 'failed' }])).toMatchObject([
    { clientStatus: 'failed' },
  ]);
});

test('does not restart an allocation that was stopped meanwhile', () => {
  const seen = allocationOf('a');
  expect(writes({ place: [{ ...seen, jobVersion: 2 }] }, [{ ...seen, desiredStatus: 'stop' }])).toEqual([]);
});
