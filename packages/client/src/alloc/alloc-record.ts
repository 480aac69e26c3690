import type { Allocation, Job } from '@steppe/domain';
import type { GroupNetwork } from '../drivers/alloc-context.js';
import type { TaskRecord } from '../task/task-record.js';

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
  /** A restart of the allocation that is in progress, to be resumed after the agent restarts. */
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
