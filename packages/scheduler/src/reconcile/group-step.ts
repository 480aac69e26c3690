import type { Deployment, GroupDeployment } from '@steppe/domain';
import { DEPLOYMENT_TEXTS, isActiveDeployment, isCanarying } from '@steppe/domain';
import { joinsDeployment, newProgress, rollingUpdate } from '../deployments/group-progress.js';
import { isHalted } from '../deployments/job-deployments.js';
import type { GroupInput } from './reconciliation.js';

/** What a group's deployment allows a plan to do. */
export interface GroupStep {
  /** The group's part of the deployment after the plan; `undefined` if it has none. */
  readonly progress: GroupDeployment | undefined;
  /** Whether canaries await promotion. Everything else stays at the old version meanwhile. */
  readonly isCanarying: boolean;
  /**
   * Whether only lost allocations may be replaced, because canaries await promotion or the deployment is paused or
   * failed.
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
}

export function groupStep(input: GroupInput, needs: GroupNeeds): GroupStep {
  const progress = progressAfter(input, needs);
  const waits = progress !== undefined && isCanarying(progress);
  const isDeployed = rollingUpdate(input.job, input.group) !== undefined;
  const { current } = input.deployments;
  const isStopped = isDeployed && isHalted(current) && !(needs.updates === 0 && isUntried(current, progress));
  return { progress, isCanarying: waits, isHeld: waits || isStopped };
}

/**
 * Whether a deployment missed its deadline before the group had any placement. That says nothing about the version, so
 * a group without an older one is still placed once there is capacity.
 */
const isUntried = (deployment: Deployment | undefined, progress: GroupDeployment | undefined): boolean =>
  progress?.placedAllocs === 0 && deployment?.statusDescription.startsWith(DEPLOYMENT_TEXTS.progressDeadline) === true;

function progressAfter(input: GroupInput, { updates, missing, lacking }: GroupNeeds): GroupDeployment | undefined {
  const { job, group, deployments } = input;
  const { current } = deployments;
  const known = current?.taskGroups[group.name];
  const strategy = rollingUpdate(job, group);
  if (strategy === undefined) return known;
  const desiredCanaries = lacking > 0 ? strategy.canary : 0;
  if (joinsDeployment({ ...input, updates, missing })) {
    return newProgress(strategy, { desiredTotal: updates + missing, desiredCanaries });
  }
  const isFirst = known?.desiredCanaries === 0 && desiredCanaries > 0;
  return isFirst && current !== undefined && isActiveDeployment(current) ? { ...known, desiredCanaries } : known;
}
