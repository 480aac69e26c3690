import type { Allocation, Job } from '@steppe/domain';
import { fields, fieldsFor, record, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import type { GroupNetwork } from '../drivers/alloc-context.js';
import { TASK_RECORD, type TaskRecord } from '../task/task-record.js';

const WORDS = v.pipe(v.array(v.string()), v.readonly());
const NETWORK = fieldsFor<GroupNetwork>({
  namespace: v.string(),
  containerId: v.optional(v.string()),
  address: v.string(),
  hostname: v.string(),
  addressIpv6: v.optional(v.string()),
  interfaceName: v.optional(v.string()),
  dns: v.optional(fields({ servers: WORDS, searches: WORDS, options: WORDS })),
});

/** The state that the node adds to an allocation and its job. */
export const ALLOC_RECORD = fields({
  tasks: record<TaskRecord>(TASK_RECORD),
  /** When task tokens are due for renewal; missing in records that predate expiring tokens. */
  renewals: v.exactOptional(record(v.number())),
  /** The network of the group; missing if it uses the node's. */
  network: v.exactOptional(NETWORK),
  /** Data that hooks have stored, by name of the hook; missing if there is none. */
  hooks: v.exactOptional(record(v.unknown())),
  /** A restart of the allocation that is in progress, to be resumed after the agent restarts. */
  restart: v.exactOptional(fields({ reason: v.string(), allTasks: v.boolean(), isFailure: v.boolean() })),
  /** Id of the machine's boot in which the tasks were started; missing in records of earlier releases. */
  boot: v.exactOptional(v.string()),
  /** Digest of the last report that a server accepted; empty if there was none. */
  acknowledged: v.string(),
});
/** Allocation state that survives a restart of the agent. Identity tokens are left out: the servers issue new ones. */
export interface AllocRecord extends Infer<typeof ALLOC_RECORD> {
  readonly allocation: Allocation;
  readonly job: Job;
}

/** Stores allocation records. */
export interface AllocStore {
  /** Returns all readable records; the agent fetches the other allocations from the servers again. */
  load(): Promise<readonly AllocRecord[]>;
  /** The allocations whose records the last `load` could not read. Their tasks may be running, and their data is needed. */
  unreadable(): readonly { readonly id: string; readonly reason: string }[];
  /** Resolves when the record is stored. A crash leaves either the previous record or this one. */
  save(record: AllocRecord): Promise<void>;
  remove(allocId: string): Promise<void>;
}
