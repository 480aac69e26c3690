import type { Allocation, Deployment } from '@steppe/domain';
import type { UpdateStrategy } from '@steppe/domain/internal';
import { isHalted } from '../deployments/job-deployments.js';

/**
 * Maximum number of a group's allocations that may be replaced now because their job has changed. Each one that was
 * replaced before must have become healthy first.
 * @param strategy - `undefined` if the group is updated without a deployment
 * @param current - the deployment of the job's current version; `undefined` if it is still being created
 * @param holders - the allocations of the group that have a slot
 * @param inPlace - the allocations that join the deployment now
 */
export function updateLimit(
  strategy: UpdateStrategy | undefined,
  current: Deployment | undefined,
  holders: readonly Allocation[],
  inPlace: readonly Allocation[],
): number {
  if (strategy === undefined) return Infinity;
  const limit = Math.max(0, strategy.maxParallel - inPlace.filter(isUnproven).length);
  if (current === undefined) return limit;
  if (isHalted(current)) return 0;
  const own = holders.filter(({ deploymentId }) => deploymentId === current.id);
  if (own.some(hasFailed)) return 0;
  return Math.max(0, limit - own.filter(isUnproven).length);
}

/** The order of updates: replacing an allocation that does not work costs no capacity. */
export function brokenFirst(outdated: readonly Allocation[]): readonly Allocation[] {
  const isBroken = (each: Allocation): boolean => each.clientStatus === 'failed' || isUnproven(each);
  return [...outdated.filter(isBroken), ...outdated.filter((each) => !isBroken(each))];
}

/** Whether its deployment is still waiting for an allocation, or has found it unhealthy. */
export const isUnproven = ({ deploymentId, deploymentStatus }: Allocation): boolean =>
  deploymentId !== '' && deploymentStatus?.healthy !== true;

/** Whether an allocation is unhealthy, or failed before it reported its health. */
const hasFailed = ({ deploymentStatus, clientStatus }: Allocation): boolean =>
  !(deploymentStatus?.healthy ?? clientStatus !== 'failed');

/**
 * Whether a member of a deployment is starting, or has failed and awaits the deployment's decision. The count of healthy
 * allocations does not tell, because it includes those that have since stopped.
 */
export function awaitsHealth(
  { deploymentId, deploymentStatus, clientStatus }: Allocation,
  deployment?: Deployment,
): boolean {
  if (deploymentId !== deployment?.id) return false;
  if (clientStatus === 'failed') return deploymentStatus?.healthy === false;
  return deploymentStatus?.healthy === undefined && (clientStatus === 'pending' || clientStatus === 'running');
}
