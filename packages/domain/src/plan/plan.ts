import type { Allocation } from '../allocation/allocation.js';
import type { Deployment, DeploymentUpdate } from '../deployment/deployment.js';
import type { JobKey } from '../job/job.js';

/** Changes to an allocation that is stopped, or becomes lost or unknown. */
export interface AllocationStop {
  readonly allocationId: string;
  readonly desiredDescription: string;
  /** Set if a server decides the status: `lost` or `unknown`. */
  readonly clientStatus?: 'lost' | 'unknown';
  readonly followupEvalId?: string;
  /** The higher-priority allocation that preempts this one. */
  readonly preemptedBy?: string;
}

/** Changes that a scheduler requests, by node. The leader verifies them again, and omits those that no longer fit. */
export interface Plan {
  readonly evalId: string;
  /** Proves that this worker still holds the evaluation. */
  readonly evalToken: string;
  readonly priority: number;
  /** Index of the state that the plan is based on. */
  readonly snapshotIndex: number;
  /** Whether the plan is applied atomically. */
  readonly allAtOnce: boolean;
  readonly job: JobKey;
  /** By node id. */
  readonly nodeUpdate: Readonly<Record<string, readonly AllocationStop[]>>;
  /** New allocations and new versions of existing ones, by node id. */
  readonly nodeAllocation: Readonly<Record<string, readonly Allocation[]>>;
  /** A new deployment, or the current one with changed groups. */
  readonly deployment?: Deployment | undefined;
  /** Deployments that end with this plan. */
  readonly deploymentUpdates?: readonly DeploymentUpdate[] | undefined;
  /** Allocations to preempt, by node id. */
  readonly nodePreemptions?: Readonly<Record<string, readonly AllocationStop[]>> | undefined;
}

/** Result of a {@link Plan}. */
export interface PlanResult
  extends Pick<Plan, 'nodeUpdate' | 'nodeAllocation' | 'deployment' | 'deploymentUpdates' | 'nodePreemptions'> {
  readonly rejectedNodes: readonly string[];
  /** If not 0, the plan was based on stale state: wait for this index and retry. */
  readonly refreshIndex: number;
  /** Index of the write; 0 when nothing was written. */
  readonly allocIndex: number;
}

/** Whether a plan contains no changes. */
export const isNoOp = ({ nodeUpdate, nodeAllocation, deployment, deploymentUpdates = [] }: ChangesOfPlan): boolean =>
  Object.keys(nodeUpdate).length === 0 &&
  Object.keys(nodeAllocation).length === 0 &&
  deployment === undefined &&
  deploymentUpdates.length === 0;

type ChangesOfPlan = Pick<Plan, 'nodeUpdate' | 'nodeAllocation' | 'deployment' | 'deploymentUpdates'>;
