import type { Allocation, Evaluation, JobKey } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain';
import { obsoletedBy } from '@steppe/scheduler/internal';
import type { Indexed, PreparedRow, StateStore, StateTransaction } from '@steppe/state';
import { ALLOCATIONS, EVALUATIONS, jobKey, prepareRow } from '@steppe/state';
import { deleteServices } from '../services/service-writes.js';
import { inBatches } from './in-batches.js';
import { evaluationsOfJob, refreshJobStatus } from './job-rows.js';

/** Writes evaluations, cancels the blocked evaluations they supersede, and updates the status of their jobs. */
export function putEvaluations(tx: StateTransaction, evaluations: readonly Evaluation[]): void {
  for (const evaluation of evaluations) {
    const others = [...evaluationsOfJob(tx, { namespace: evaluation.namespace, id: evaluation.jobId })];
    for (const each of [evaluation, ...obsoletedBy(evaluation, others)]) tx.put(EVALUATIONS, each);
  }
  refreshJobsOf(tx, evaluations);
}

/** Marks an allocation as changed by a server, so that the write's index notifies its node. */
export const asDesired = (allocation: Allocation): Allocation => ({ ...allocation, allocModifyIndex: 0 });

/**
 * Writes allocations that servers changed, which notifies their nodes, and updates the status of their jobs.
 * @param prepared - rows prepared from allocations that have already passed through `asDesired`
 */
export function putDesiredAllocations(
  tx: StateTransaction,
  allocations: readonly Allocation[],
  prepared: ReadonlyMap<Allocation, PreparedRow<Allocation>> = new Map(),
): void {
  for (const allocation of allocations) {
    tx.putPrepared(prepared.get(allocation) ?? prepareRow(ALLOCATIONS, asDesired(allocation)));
    // The node of a lost allocation cannot deregister its services.
    if (isClientTerminal(allocation)) deleteServices(tx, allocation.id);
  }
  refreshJobsOf(tx, allocations);
}

/** Writes allocations that nodes reported, and updates the status of their jobs. */
export function putReportedAllocations(tx: StateTransaction, allocations: readonly Allocation[]): void {
  for (const allocation of allocations) {
    tx.put(ALLOCATIONS, allocation);
    if (isClientTerminal(allocation)) deleteServices(tx, allocation.id);
  }
  refreshJobsOf(tx, allocations);
}

/** Maximum number of evaluations written together with their change; more might be too large for the engine. */
const MAX_INLINE_EVALUATIONS = 50;

/**
 * Writes a change with the evaluations it causes: as many as fit in the same transaction, and the others right after
 * it.
 * @returns index of the change, and the evaluations
 */
export async function transactWithEvaluations(
  state: StateStore,
  change: (tx: StateTransaction) => readonly Evaluation[],
): Promise<Indexed<readonly Evaluation[]>> {
  const { index, value: evaluations } = await state.transact((tx) => {
    const created = change(tx);
    putEvaluations(tx, created.slice(0, MAX_INLINE_EVALUATIONS));
    return created;
  });
  await writeEvaluations(state, evaluations.slice(MAX_INLINE_EVALUATIONS));
  return { index, value: evaluations };
}

/** Writes evaluations, in one transaction if the engine can. */
export async function writeEvaluations(state: StateStore, evaluations: readonly Evaluation[]): Promise<void> {
  await inBatches(evaluations, async (batch) => (await state.transact((tx) => putEvaluations(tx, batch))).index);
}

function refreshJobsOf(tx: StateTransaction, rows: readonly { namespace: string; jobId: string }[]): void {
  const jobs = new Map<string, JobKey>();
  for (const { namespace, jobId } of rows) jobs.set(jobKey({ namespace, id: jobId }), { namespace, id: jobId });
  for (const key of jobs.values()) refreshJobStatus(tx, key);
}
