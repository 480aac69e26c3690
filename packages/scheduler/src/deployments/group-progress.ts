import type { Allocation, Job, TaskGroup } from '@steppe/domain';
import {
  hasStickyVolume,
  isActiveDeployment,
  isCanarying,
  isServerTerminal,
  type GroupDeployment,
  type UpdateStrategy,
} from '@steppe/domain/internal';
import { isHalted, isProven, type JobDeployments } from './job-deployments.js';

/** Progress of groups by name. */
export type GroupDeployments = Readonly<Record<string, GroupDeployment>>;

/** A group's update strategy; `undefined` if all its allocations are replaced at once, without a deployment. */
export function rollingUpdate({ type }: Job, { update }: TaskGroup): UpdateStrategy | undefined {
  const isDeployed = type === 'service' || type === 'system';
  return isDeployed && update !== undefined && update.maxParallel > 0 ? update : undefined;
}

type Desired = Pick<GroupDeployment, 'desiredTotal' | 'desiredCanaries'>;

export interface GroupWork {
  readonly job: Job;
  readonly group: TaskGroup;
  readonly deployments: JobDeployments;
  /** All allocations of the group, including terminal ones. */
  readonly allocations: readonly Allocation[];
  /** Number of in-place and destructive updates. */
  readonly updates: number;
  /** Number of allocations to place. */
  readonly missing: number;
}

/**
 * Whether a group takes part in the deployment from this plan on. It does if its version is new or something is updated.
 * Replacing lost, failed or migrating allocations needs no deployment.
 */
function joinsDeployment({ job, group, deployments, allocations, updates, missing }: GroupWork): boolean {
  const { current } = deployments;
  if (rollingUpdate(job, group) === undefined || current?.taskGroups[group.name] !== undefined) return false;
  if (current !== undefined && isHalted(current)) return false;
  const isWanted = (each: Allocation): boolean => !isServerTerminal(each) && each.jobModifyIndex === job.jobModifyIndex;
  return updates > 0 || (missing > 0 && !isProven(job, deployments) && !allocations.some(isWanted));
}

/** The `canary` setting that applies. A version is promoted only once, and a canary cannot share a sticky volume. */
export function canaryCount({ job, group, deployments }: Pick<GroupWork, 'job' | 'group' | 'deployments'>): number {
  if (isProven(job, deployments) || (job.type === 'service' && hasStickyVolume(group))) return 0;
  return rollingUpdate(job, group)?.canary ?? 0;
}

/** A group's part of the deployment after a plan; `undefined` if it has none. */
export function progressAfter(work: GroupWork, desired: Desired): GroupDeployment | undefined {
  const { current } = work.deployments;
  const known = current?.taskGroups[work.group.name];
  const strategy = rollingUpdate(work.job, work.group);
  if (strategy !== undefined && joinsDeployment(work)) return newProgress(strategy, desired);
  const { desiredCanaries } = desired;
  const isFirst = known?.desiredCanaries === 0 && !known.promoted && desiredCanaries > 0;
  return isFirst && current !== undefined && isActiveDeployment(current) ? { ...known, desiredCanaries } : known;
}

/** Progress of a group that has just joined a deployment. */
export const newProgress = (
  { autoRevert, autoPromote, progressDeadlineMs }: UpdateStrategy,
  desired: Desired,
): GroupDeployment => ({
  autoRevert,
  autoPromote,
  progressDeadlineMs,
  requireProgressByMs: 0,
  promoted: false,
  placedCanaries: [],
  placedAllocs: 0,
  healthyAllocs: 0,
  unhealthyAllocs: 0,
  ...desired,
});

/** Whether a group has its desired number of healthy allocations, and no canary awaits promotion. */
export const hasSucceeded = (group: GroupDeployment): boolean =>
  !isCanarying(group) && group.healthyAllocs >= Math.max(group.desiredTotal, group.desiredCanaries);
