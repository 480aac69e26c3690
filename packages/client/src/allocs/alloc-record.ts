import type { Allocation, Job, TaskState } from '@steppe/domain';
import type { GroupNetwork } from '../drivers/task-surroundings.js';

/** Task state that survives a restart of the agent. */
export interface TaskRecord {
  readonly state: TaskState;
  /** Lets the driver find the running task again. */
  readonly handle?: Readonly<Record<string, unknown>>;
  /** Handle of the latest run whose end has been handled. */
  readonly before?: Readonly<Record<string, unknown>>;
  /** A stop that has begun, for the next agent to complete. */
  readonly stop?: { readonly isKill: boolean; readonly isFailure: boolean; readonly noShutdownDelay: boolean };
  /** Restarts in the current interval of the restart policy, and the end of the latest delay; Unix milliseconds. */
  readonly restarts?: { readonly count: number; readonly sinceMs: number; readonly delayEndMs: number };
}

/** Allocation state that survives a restart of the agent. Identity tokens are left out: the servers issue new ones. */
export interface AllocRecord {
  readonly allocation: Allocation;
  readonly job: Job;
  readonly tasks: Readonly<Record<string, TaskRecord>>;
  /** When task tokens are due for renewal; missing in records that predate expiring tokens. */
  readonly renewals?: Readonly<Record<string, number>>;
  /** The network of the group; missing if it uses the node's. */
  readonly network?: GroupNetwork;
  /** Data that hooks have stored, by name of the hook; missing if there is none. */
  readonly hooks?: Readonly<Record<string, unknown>>;
  /** A restart of the allocation that has begun, for the next agent to complete. */
  readonly restart?: { readonly reason: string; readonly allTasks: boolean; readonly isFailure: boolean };
  /** Id of the machine's boot in which the tasks were started; missing in records of earlier releases. */
  readonly boot?: string;
  /** Digest of the last report that a server accepted; empty if there was none. */
  readonly acknowledged: string;
}

/** Stores allocation records. */
export interface AllocStore {
  /** Returns all readable records; the agent fetches the other allocations from the servers again. */
  load(): Promise<readonly AllocRecord[]>;
  /** The allocations whose records the last `load` could not read. Their tasks may be running, and their data is needed. */
  unreadable?(): readonly { readonly id: string; readonly reason: string }[];
  /** Resolves when the record is stored. A crash leaves either the previous record or this one. */
  save(record: AllocRecord): Promise<void>;
  remove(allocId: string): Promise<void>;
}
