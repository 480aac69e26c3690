import type { TaskState } from '@steppe/domain';

/** Task state that survives a restart of the agent. */
export interface TaskRecord {
  readonly state: TaskState;
  /** Lets the driver find the running task again. */
  readonly handle?: Readonly<Record<string, unknown>>;
  /** Handle of the latest run whose end has been handled. */
  readonly before?: Readonly<Record<string, unknown>>;
  /** A stop in progress, to be resumed after the agent restarts. */
  readonly stop?: { readonly isKill: boolean; readonly isFailure: boolean; readonly noShutdownDelay: boolean };
  /** Restarts in the current interval of the restart policy, and the end of the latest delay; Unix milliseconds. */
  readonly restarts?: { readonly count: number; readonly sinceMs: number; readonly delayEndMs: number };
}
