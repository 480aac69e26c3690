import type { Allocation, Deployment, UpdateStrategy } from '@steppe/domain';
import { isServerTerminal } from '@steppe/domain';
import { isHalted } from '../deployments/job-deployments.js';

/**
 * Maximum number of a group's allocations that may be replaced now because their job has changed. Each one that was
 * replaced before must have become healthy first.
 * @param strategy - `undefined` if the group is updated without a deployment
 * @param current - the deployment of the job's current version; `undefined` if it is still being created
 * @param allocations - all allocations of the group
 */
export function updateLimit(
  strategy: UpdateStrategy | undefined,
  current: Deployment | undefined,
  allocations: readonly Allocation[],
): number {
  if (strategy === undefined) return Infinity;
  if (current === undefined) return strategy.maxParallel;
  if (isHalted(current)) return 0;
  // Those that have completed are replaced like any missing allocation.
  const own = allocations.filter(
    (each) => each.deploymentId === current.id && !isServerTerminal(each) && each.clientStatus !== 'complete',
  );
  if (own.some(hasFailed)) return 0;
  return Math.max(
    0,
    strategy.maxParallel - own.filter(({ deploymentStatus }) => deploymentStatus?.healthy !== true).length,
  );
}

/** Whether an allocation is unhealthy, or failed before it reported its health. */
const hasFailed = ({ deploymentStatus, clientStatus, nextAllocation }: Allocation): boolean =>
  nextAllocation === '' && !(deploymentStatus?.healthy ?? clientStatus !== 'failed');
