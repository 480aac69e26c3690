import type { Allocation, AllocationStop, DeploymentUpdate, Job, Node, TaskGroup } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import type { GroupDeployments } from '../deployments/group-progress.js';
import type { JobDeployments } from '../deployments/job-deployments.js';
import { DESCRIPTIONS } from './descriptions.js';
import type { FollowUps } from './follow-ups.js';
import type { RescheduleContext } from './reschedule.js';
import type { ReplacementHistory } from './replacement-history.js';

/** How an existing allocation is stopped. */
export type Stop = Omit<AllocationStop, 'allocationId'>;

export interface StoppedAllocation {
  readonly allocation: Allocation;
  readonly stop: Stop;
}

/** An allocation to place. */
export interface Wanted {
  /** The group in the version of the job that is placed. */
  readonly group: TaskGroup;
  readonly name: string;
  /** The allocation that it replaces. */
  readonly previous?: Allocation;
  /** How to stop the previous allocation once a node is found; absent if it has ended or ends anyway. */
  readonly previousStop?: Stop;
  /** Whether it replaces a failed or unknown allocation, and should run on another node. */
  readonly isReschedule: boolean;
  /** Whether it is a canary, which runs alongside the allocations of the old version. */
  readonly isCanary?: boolean;
  /** The allocation that keeps running until this one is healthy. */
  readonly beside?: Allocation;
  /** Whether the allocation is left out, without a placement failure, if no node has room for it. */
  readonly isOptional?: boolean;
  /** The version of the job that is placed; default: the current one. */
  readonly version?: PlacedVersion;
  /** Later updates of the group, of which one takes its turn if it finds no node. */
  readonly alternatives?: readonly Wanted[];
}

/** A version of a job, and the deployment that its new allocations belong to. */
export interface PlacedVersion {
  readonly job: Job;
  /** Empty if there is none. */
  readonly deploymentId: string;
}

/** Changes to the allocations of a job. */
export interface AllocationChanges {
  readonly stops: readonly StoppedAllocation[];
  /** Allocations to update to the current version of the job in place. */
  readonly inPlace: readonly { readonly allocation: Allocation; readonly group: TaskGroup }[];
  /** Allocations with attribute updates that need no action from their node. */
  readonly notes: readonly Allocation[];
  /** Allocations to place, in this order. */
  readonly wanted: readonly Wanted[];
}

/** Changes that bring a job to its desired state. */
export interface Reconciliation extends AllocationChanges {
  /** Groups that join the deployment, or whose part of it changes. */
  readonly deployed: GroupDeployments;
  /** Deployments that are cancelled. */
  readonly deploymentUpdates: readonly DeploymentUpdate[];
  /** The deployment that succeeds if all wanted allocations are placed. */
  readonly success: readonly DeploymentUpdate[];
  /** Whether a group waits for the canaries of another. */
  readonly hasWaitingGroup: boolean;
}

/** The fields that identify an allocation's job version. */
export type VersionKey = Pick<Allocation, 'namespace' | 'jobId' | 'jobModifyIndex'>;

export interface ReconcileInput extends RescheduleContext {
  /** `undefined` once the job is purged. */
  readonly job: Job | undefined;
  /** All allocations of the job, including terminal ones. */
  readonly allocations: readonly Allocation[];
  readonly deployments: JobDeployments;
  readonly node: (id: string) => Node | undefined;
  /** The job version that an allocation belongs to. */
  readonly jobOf: (allocation: VersionKey) => Job | undefined;
  /** Whether an allocation can stay on its node under the current version of the job. */
  readonly canStay: (allocation: Allocation, group: TaskGroup) => boolean;
  readonly followUps: FollowUps;
  /** Updates without canaries, to foresee what follows their promotion. */
  readonly skipsCanaries?: boolean;
}

/** Input for reconciling one group. */
export interface GroupInput extends ReconcileInput {
  readonly job: Job;
  readonly group: TaskGroup;
  /** All allocations of the group, including terminal ones. */
  readonly allocations: readonly Allocation[];
  readonly history: ReplacementHistory;
  /** Whether it waits for the canaries of another group. It stays out of the deployment, and so has no deadline. */
  readonly isWaiting: boolean;
}

/** How to stop an allocation that is no longer needed. If its node is gone, the allocation is lost. */
export function endOf(
  allocation: Allocation,
  node: ReconcileInput['node'],
  desiredDescription: string = DESCRIPTIONS.notNeeded,
): Stop {
  const { status } = node(allocation.nodeId) ?? {};
  const isGone = (status === undefined || status === 'down') && !isClientTerminal(allocation);
  return isGone ? { desiredDescription: DESCRIPTIONS.lost, clientStatus: 'lost' } : { desiredDescription };
}
