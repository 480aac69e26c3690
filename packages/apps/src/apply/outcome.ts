import type { AllocationListStub, Deployment } from '@steppe/api';

export interface Outcome {
  /**
   * `stored`: nothing had to be rolled out, as for a stopped app. `pending`: the rollout goes on, because the caller has detached
   * or somebody has paused it. `unplaced`: instances are missing, and no rollout places them. `cancelled`: another change has replaced it.
   */
  readonly status: 'deployed' | 'stored' | 'pending' | 'unplaced' | 'failed' | 'cancelled';
  /** The version of the job, if the change has reached it. */
  readonly version?: number;
  /** What has become of the change. */
  readonly message: string;
  /** Repeats the warnings that the app may fail although it is healthy, as with a native module for another platform. */
  readonly warnings?: readonly string[];
  /** The URLs of the domains and of the healthy instances, after the rollout of an app with a web process. */
  readonly addresses?: readonly string[];
  /** The entries of `addresses` that only the region's machines can reach, if the app has a private port. */
  readonly privateAddresses?: readonly string[];
  /** The deployment, if it has not succeeded. */
  readonly deployment?: Deployment;
  /** The allocation of a pre-deploy step that could not start. */
  readonly allocation?: AllocationListStub;
}
