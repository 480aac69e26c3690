import type {
  Allocation,
  Deployment,
  Evaluation,
  Job,
  JobKey,
  Node,
  SchedulerConfiguration,
  TaskGroup,
} from '@steppe/domain';

/** Immutable view of a region's state at one index, for schedulers and the plan applier. */
export interface SchedulingState {
  readonly index: number;
  /** The newest version. */
  job(namespace: string, id: string): Job | undefined;
  /** The version with this `jobModifyIndex`, kept as long as an allocation needs it. */
  jobVersion(namespace: string, id: string, jobModifyIndex: number): Job | undefined;
  evaluation(id: string): Evaluation | undefined;
  /** Saves reading all allocations of a job to find a few. The state of a scheduler thread has no such index. */
  allocation?(id: string): Allocation | undefined;
  /** Includes terminal allocations. */
  allocationsOfJob(namespace: string, id: string): readonly Allocation[];
  /** The job's deployments, newest first, also those of an earlier job with this name. */
  deploymentsOfJob(namespace: string, id: string): readonly Deployment[];
  /** Spares a plan's write the search among all deployments of its job. @internal */
  deploymentById?(id: string): Deployment | undefined;
  /** Schedulers cache what they derive from a frozen array, also across states. */
  allocationsOfNode(nodeId: string): readonly Allocation[];
  /** Schedulers cache what they derive from a frozen array, also across states. */
  nodes(): Iterable<Node>;
  node(id: string): Node | undefined;
  /** Index of the newest change to nodes, allocations or volumes. */
  readonly placementIndex: number;
  readonly configuration: SchedulerConfiguration;
  readonly volumes: VolumeState;
  readonly csi: CsiState;
  /**
   * Whether a job has a reserved place, as the ingress does: it is never preempted, and shares no port. The answer must
   * not depend on anything that the job's submitter writes.
   * @internal
   */
  holdsPlace(namespace: string, id: string): boolean;
  /**
   * The group of the ingress, if the ingress is enabled and this node has its volume.
   * @internal
   */
  ingressOn(nodeId: string): TaskGroup | undefined;
  /** Whether the ingress serves a namespace. @internal */
  isServed?(namespace: string): boolean;
}

/** The part of a region's state that concerns CSI volumes. */
export interface CsiState {
  volume(namespace: string, id: string): CsiPlacement | undefined;
  /** The allocations that claim a volume and whose tasks have not ended. */
  users(namespace: string, id: string): Iterable<CsiUser>;
}

/** What decides where a CSI volume can be used. */
export interface CsiPlacement {
  readonly pluginId: string;
  /** A node must have all segments of one of these; empty for any node. */
  readonly topologies: readonly Readonly<Record<string, string>>[];
  readonly isDeleting: boolean;
}

/** An allocation with claims on CSI volumes. */
export type CsiUser = Pick<
  Allocation,
  'id' | 'name' | 'namespace' | 'nodeId' | 'desiredStatus' | 'clientStatus' | 'csiClaims'
>;

/** The part of a region's state that concerns dynamic host volumes. */
export interface VolumeState {
  /** Whether a volume can be used: it exists and is not being changed or deleted. */
  isReady(volumeId: string): boolean;
  /** Ids of the nodes on which a group has claimed a `sticky` volume. */
  claimedNodes(job: JobKey, group: string, volumeName: string): readonly string[];
  /** The same claims with their last users, the oldest first. */
  claims(
    job: JobKey,
    group: string,
    volumeName: string,
  ): readonly {
    readonly nodeId: string;
    readonly allocationId: string;
    readonly allocationName?: string | undefined;
  }[];
}
