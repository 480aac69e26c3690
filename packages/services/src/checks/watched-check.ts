import type { CheckResult } from '@steppe/domain';
import type { ServiceCheck } from '@steppe/domain/internal';
import type { CheckState } from './check-state.js';

/** A check whose state decides about restarts and about the health of its allocation. */
export interface WatchedCheck {
  readonly check: ServiceCheck;
  /** The task whose service this is; `undefined` for a service of the group. */
  readonly task: string | undefined;
  /** The task that the check or its service names; default: none. */
  readonly servedBy?: string | undefined;
  readonly state: CheckState;
  /**
   * Whether a check of an app has only timed out since it last passed.
   * @internal
   */
  readonly isSlow?: boolean;
  readonly result: Pick<CheckResult, 'service'> & Partial<Pick<CheckResult, 'statusCode' | 'output'>>;
}
