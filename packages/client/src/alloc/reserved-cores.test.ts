import { expect, test } from '@jest/globals';
import { TASK_RESOURCES_WIRE, type Allocation } from '@steppe/domain';
import { ALLOCATION_WIRE } from '@steppe/domain/internal';
import type { TaskDriver } from '../drivers/task-driver.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { reservedCores, SharedCores, withCores } from './reserved-cores.js';

const allocationOf = (...cores: readonly number[]): Allocation => ({
  ...ALLOCATION_WIRE.empty,
  jobModifyIndex: 1,
  allocatedResources: {
    tasks: { web: { cpu: { cpuShares: 2_000 * cores.length, cores } }, side: { cpu: { cpuShares: 100 } } },
  },
});

test('a task has the processor time of its cores', () => {
  const asked = { ...TASK_RESOURCES_WIRE.empty, cpu: 0, cores: 2 };
  const allocation = allocationOf(1, 2);
  expect(reservedCores(allocation, 'web')).toEqual([1, 2]);
  expect(withCores(asked, allocation, 'web').cpu).toBe(4_000);
  expect(reservedCores(allocation, 'side')).toEqual([]);
  expect(withCores({ ...asked, cpu: 100 }, allocation, 'side').cpu).toBe(100);
});

test('drivers learn which cores are left, but only when that changes', () => {
  const told: (readonly number[])[] = [];
  const driver = { name: 'd', shareCores: (cores) => told.push(cores) } as Partial<TaskDriver> as TaskDriver;
  let allocations: readonly Allocation[] = [];
  const cores = new SharedCores({
    drivers: new Map([['d', driver]]),
    node: () => ({ resources: { ...EXAMPLE_NODE.resources, reservableCores: [0, 1, 2] } }),
    allocations: () => allocations,
  });
  cores.reconcile();
  allocations = [allocationOf(1)];
  cores.reconcile();
  cores.reconcile();
  // Nothing is left to share, and nothing that would use it.
  allocations = [allocationOf(1), allocationOf(0, 2)];
  cores.reconcile();
  allocations = [allocationOf(0, 2)];
  cores.reconcile();
  expect(told).toEqual([[0, 1, 2], [0, 2], [1]]);
});
