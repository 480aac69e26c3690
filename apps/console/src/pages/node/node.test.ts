import { expect, test } from '@jest/globals';
import type { CurrentUsage } from '../../parts/usage/use-usage.js';
import { countsOf } from './allocation-counts.js';
import { capacityGroups } from './capacity.js';
import { drainProgress } from './drain-progress.js';
import { nodeStatus, urgencyOf } from './node-status.js';

const driver = { Attributes: {}, Detected: true, Healthy: true, HealthDescription: '', UpdateTime: '' };
const READY = {
  Status: 'ready',
  Drain: false,
  SchedulingEligibility: 'eligible',
  LastDrain: null,
  Drivers: { exec: driver, podman: { ...driver, Detected: false, Healthy: false } },
} as const;
const INELIGIBLE = { ...READY, SchedulingEligibility: 'ineligible' } as const;

test('only a node that needs no attention is green, and it comes last', () => {
  const nodes = [
    { ...INELIGIBLE, Status: 'down', Drain: true },
    { ...READY, Status: 'disconnected' },
    { ...READY, Unheard: true },
    { ...INELIGIBLE, Drain: true },
    INELIGIBLE,
    { ...READY, Status: 'initializing' },
    { ...READY, Drivers: { docker: { ...driver, Healthy: false } } },
    READY,
  ] as const;
  expect(nodes.map(nodeStatus).map(({ status, tone }) => `${status} ${tone}`)).toEqual([
    'down danger',
    'disconnected warning',
    'unheard warning',
    'draining warning',
    'ineligible warning',
    'initializing info',
    'ready warning',
    'ready success',
  ]);
  expect(nodes.map(urgencyOf)).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
});

test('a drain counts what has stopped since its start, and what must still stop', () => {
  const StartedAt = new Date(2_000).toISOString();
  const allocations = [
    { JobType: 'service', ClientStatus: 'complete', ModifyTime: 1e9 },
    { JobType: 'service', ClientStatus: 'complete', ModifyTime: 3e9 },
    { JobType: 'service', ClientStatus: 'running', ModifyTime: 3e9 },
    { JobType: 'sysbatch', ClientStatus: 'pending', ModifyTime: 1e9 },
    { JobType: 'system', ClientStatus: 'running', ModifyTime: 1e9 },
  ] as const;
  const counts = countsOf(allocations, { StartedAt });
  expect(drainProgress({ IgnoreSystemJobs: false }, counts)).toEqual({
    stopped: 1,
    remaining: { service: 1, batch: 1, system: 1 },
  });
  expect(drainProgress({ IgnoreSystemJobs: true }, counts).remaining.system).toBe(0);
});

test('only ready, eligible nodes have free capacity, and unknown capacity is not 0', () => {
  const amounts = { Used: 1, Reserved: 4, Total: 10 };
  const usageOf = (id: string): CurrentUsage | undefined =>
    id === 'new' ? undefined : { CPU: amounts, Memory: amounts };
  const place = { ID: 'known', NodePool: 'default', Datacenter: 'fra' };
  const [ams, fra] = capacityGroups(
    [
      { ...place, ...READY },
      { ...place, ...INELIGIBLE },
      { ...place, ...READY, Status: 'down' },
      { ...place, ...READY, ID: 'new', Datacenter: 'ams' },
    ],
    usageOf,
  );
  expect(fra).toMatchObject({ count: 3, eligible: 1, usage: { CPU: { Used: 2, Total: 20 } }, free: { CPU: 6 } });
  expect(ams).toMatchObject({ usage: undefined, free: undefined });
});
