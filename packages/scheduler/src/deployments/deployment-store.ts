import type { Allocation, Deployment, Evaluation, Job } from '@steppe/domain';

/** A deployment and everything that its next step depends on, at one index. */
export interface DeploymentView {
  readonly deployment: Deployment;
  /** The newest version of its job; `undefined` if the job was purged. */
  readonly job: Job | undefined;
  /** All versions that the job can revert to, newest first. */
  readonly versions: readonly Job[];
  /** Allocations that belong to the deployment, including terminal ones. */
  readonly allocations: readonly Allocation[];
  /**
   * The allocations that are unhealthy and not stopped. Passing them saves a search of `allocations`, which is the
   * default.
   */
  readonly unhealthy?: readonly Allocation[];
  /** All evaluations of the job. */
  readonly evaluations: readonly Evaluation[];
}

/** Changes to a deployment. An evaluation of its job is written with them. */
export interface DeploymentChange {
  readonly deployment?: Deployment;
  readonly allocations?: readonly Allocation[];
  /** An older version, which is registered again as a stable version. */
  readonly revertTo?: Job | undefined;
}

/** Storage of deployments in the region's state, for a server that may lead. */
export interface DeploymentStore {
  /** Ids of all active deployments. */
  activeDeployments(): readonly string[];
  /** `undefined` if there is no such deployment. */
  deployment(id: string): DeploymentView | undefined;
  /**
   * Calls `decide` for each deployment on the newest state, and writes all changes in one transaction.
   * @param decide - must have no side effects, because it may run more than once; returns `undefined` for no change
   * @throws if the write fails, for example after leadership was lost
   */
  change(ids: readonly string[], decide: DecideDeployment): Promise<void>;
}

export type DecideDeployment = (view: DeploymentView) => DeploymentChange | undefined;

/**
 * Whether a deployment rolls out the job's current version. If not, the job's next evaluation cancels it, and nothing
 * else may change it.
 */
export const isOfCurrentJob = ({ deployment, job }: Pick<DeploymentView, 'deployment' | 'job'>): boolean =>
  job !== undefined &&
  !job.stop &&
  job.createIndex === deployment.jobCreateIndex &&
  job.jobModifyIndex === deployment.jobModifyIndex;
