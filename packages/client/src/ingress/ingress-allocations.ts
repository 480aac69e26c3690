import { allPortsOf, isIngress } from '@steppe/domain/internal';
import type { AllocRunner } from '../alloc/alloc-runner.js';
import type { RunningTask } from '../drivers/task-driver.js';

export const runsIngress = ({ assigned: { allocation } }: AllocRunner): boolean =>
  isIngress(allocation.namespace, allocation.jobId);

export function portsOf({ assigned }: AllocRunner): readonly number[] {
  const resources = assigned.allocation.allocatedResources;
  return resources === undefined ? [] : allPortsOf(resources).map(({ value }) => value);
}

export const listProcesses = async (running: RunningTask | undefined): Promise<readonly number[]> =>
  (await running?.processes?.()) ?? [];
