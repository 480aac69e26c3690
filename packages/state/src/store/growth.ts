import type { StateEngine } from '../engine/state-engine.js';
import { stateError } from '../errors.js';
import type { GroupDraft } from './group-draft.js';
import type { StateDraft } from './state-draft.js';
import { StateSnapshot } from './state-snapshot.js';

/** Tables that grow when the region elects a leader, admits its nodes, or stops and collects work. */
const BOOKKEEPING: ReadonlySet<string> = new Set([
  'acl_bootstrap',
  'autopilot_configuration',
  'csi_attachments',
  'deployments',
  'discarded_rows',
  'evaluations',
  'event_cursors',
  'former_nodes',
  'job_children',
  'job_versions',
  'node_evictions',
  'node_pools',
  'node_secrets',
  'nodes',
  'periodic_launches',
  'region_identity',
  'restart_slots',
  'scaling_events',
  'scheduler_configuration',
  'signing_keys',
  'steppe.crashes',
  'steppe.machines',
]);
/** Tables that keep accepted jobs running, and let operators in. They get new rows until the shortage is severe. */
const UPKEEP: ReadonlySet<string> = new Set([
  'acl_tokens',
  'allocations',
  'join_tokens',
  'one_time_tokens',
  'service_instances',
  'services',
  'volume_claims',
]);
/** A row may grow by this many characters, as it does with a new status or a lock. */
const SLACK = 512;

/**
 * Refuses a transaction that adds more content than it deletes, so that the storage keeps its reserve.
 * @param group - the transactions before it
 * @throws STATE_STORAGE_FAILED
 */
export function refuseGrowth(
  { mutations }: StateDraft,
  { index, tables }: GroupDraft,
  { message, isSevere }: NonNullable<StateEngine['shortage']>,
): void {
  const before = new StateSnapshot(index, tables);
  let growth = 0;
  for (const mutation of mutations) {
    const table = tables.get(mutation.table)?.table;
    const old = table && before.get(table, mutation.key);
    const oldSize = (): number => (table === undefined || old === undefined ? 0 : table.codec.encode(old).length);
    const isUpkeep = UPKEEP.has(mutation.table) && (!isSevere || old !== undefined);
    if (mutation.op === 'delete') growth -= oldSize();
    else if (!isUpkeep && !BOOKKEEPING.has(mutation.table))
      growth += Math.max(0, mutation.value.length - (old === undefined ? 0 : oldSize() + SLACK));
  }
  if (growth > 0) throw stateError({ code: 'STATE_STORAGE_FAILED' }, message);
}
