import type { Deployment, GroupDeployment } from '@steppe/domain';
import { DEPLOYMENT_TEXTS, isCanarying } from '@steppe/domain';
import { canaryCount, progressAfter, rollingUpdate } from '../deployments/group-progress.js';
import { isHalted } from '../deployments/job-deployments.js';
import type { GroupInput } from './reconciliation.js';

/** What a group's deployment allows a plan to do. */
export interface GroupStep {
  /** The group's part of the deployment after the plan; `undefined` if it has none. */
  readonly progress: GroupDeployment | undefined;
  /** Whether canaries await promotion. Everything else stays at the old version meanwhile. */
  readonly isCanarying: boolean;
  /**
   * Whether the group keeps its size and each slot its version, because canaries await promotion or the deployment is
   * paused or failed.
   */
  readonly isHeld: boolean;
}

export interface GroupNeeds {
  /** Number of in-place and destructive updates. */
  readonly updates: number;
  /** Number of allocations to place, besides canaries. */
  readonly missing: number;
  /** Number of canaries to place. */
  readonly lacking: number;
  /** Whether an earlier version has slots, also ones that await a replacement. */
  readonly hasOldVersion: boolean;
}

export function groupStep(input: GroupInput, needs: GroupNeeds): GroupStep {
  const { updates, missing, lacking } = needs;
  const desired = { desiredTotal: updates + missing, desiredCanaries: lacking > 0 ? canaryCount(input) : 0 };
  const progress = progressAfter({ ...input, updates, missing }, desired);
  const waits = progress !== undefined && isCanarying(progress);
  const isDeployed = rollingUpdate(input.job, input.group) !== undefined;
  const { current } = input.deployments;
  const isStopped = isDeployed && isHalted(current) && (needs.hasOldVersion || !hasOnlyTimedOut(current, progress));
  return { progress, isCanarying: waits, isHeld: waits || isStopped };
}

/**
 * Whether a deployment missed its deadline without an unhealthy allocation. That says nothing about the version, so
 * a group without an older one is still placed once there is capacity.
 */
const hasOnlyTimedOut = (deployment: Deployment | undefined, progress: GroupDeployment | undefined): boolean =>
  progress?.unhealthyAllocs === 0 &&
  deployment?.statusDescription.startsWith(DEPLOYMENT_TEXTS.progressDeadline) === true;
