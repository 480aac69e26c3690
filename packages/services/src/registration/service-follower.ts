import type { AllocHookContext } from '@steppe/client';
import type { AllocReport, CheckResult } from '@steppe/domain';
import type { OfferedService } from './offered-service.js';

/**
 * Contribution point: something that follows the services of the node, such as a registry or the runner of their checks.
 */
export interface ServiceFollower {
  /** Called for each allocation, also for those from before the agent restarted. */
  follow(allocation: AllocHookContext): FollowedServices;
}

/** The services of one allocation. */
export interface FollowedServices {
  /**
   * Called with all services of the allocation, whenever they change. Tasks wait for the result before they start or
   * stop, so it must settle soon even if a registry is unreachable.
   * @param options - `isStopping`: there are none, because all tasks will be stopped after their shutdown delay
   */
  offer(services: readonly OfferedService[], options: { readonly isStopping: boolean }): Promise<void>;
  /** Called before tasks are killed, after their shutdown delay. */
  killing?(): void;
  /** The agent stops and leaves the tasks running. */
  release?(): void;
  /** The latest results of health checks. */
  checks?(): readonly CheckResult[];
  /** Part of what the node reports about the allocation. */
  report?(): Partial<AllocReport>;
}
