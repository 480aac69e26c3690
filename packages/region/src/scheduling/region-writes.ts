import type { Allocation, Evaluation, JobKey } from '@steppe/domain';
import { isClientTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import { obsoletedBy } from '@steppe/scheduler/internal';
import {
  EVALUATIONS,
  prepareRow,
  type Indexed,
  type PreparedRow,
  type StateReader,
  type StateStore,
  type StateTransaction,
} from '@steppe/state';
import { ALLOCATIONS, jobKey } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import { recordStep } from '../apps/app-rows.js';
import { recordCrashes } from '../jobs/record-crashes.js';
import { deleteServices } from '../services/service-writes.js';
import { batchSizeOf, writeInBatches } from './write-in-batches.js';
import { waitingEvaluations } from './job-activity.js';
import { refreshJobStatus } from './job-rows.js';

/** Writes evaluations, cancels the blocked evaluations they supersede, and updates the status of their jobs. */
export function putEvaluations(tx: StateTransaction, evaluations: readonly Evaluation[]): void {
  for (const evaluation of evaluations) {
    for (const each of [evaluation, ...supersededBy(tx, evaluation)]) tx.put(EVALUATIONS, each);
  }
  refreshJobsOf(tx, evaluations);
}

const supersededBy = (reader: StateReader, evaluation: Evaluation): readonly Evaluation[] =>
  obsoletedBy(
    evaluation,
    waitingEvaluations(reader, { namespace: evaluation.namespace, id: evaluation.jobId }, 'blocked'),
  );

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
  const decisive = allocations.filter((each) => affectsJobStatus(tx, each));
  for (const allocation of allocations) {
    tx.putPrepared(prepared.get(allocation) ?? prepareRow(ALLOCATIONS, asDesired(allocation)));
    // The node of a lost allocation cannot deregister its services.
    if (isClientTerminal(allocation)) deleteServices(tx, allocation.id);
  }
  refreshJobsOf(tx, decisive);
}

/** Writes allocations that nodes reported, and updates the status of their jobs. */
export function putReportedAllocations(tx: StateTransaction, allocations: readonly Allocation[]): void {
  const decisive = allocations.filter((each) => affectsJobStatus(tx, each));
  for (const allocation of allocations) {
    recordCrashes(tx, allocation);
    tx.put(ALLOCATIONS, allocation);
    recordStep(tx, allocation);
    if (isClientTerminal(allocation)) deleteServices(tx, allocation.id);
  }
  refreshJobsOf(tx, decisive);
}

/** Whether writing an allocation starts or ends it, which is all that the status of its job depends on. */
function affectsJobStatus(reader: StateReader, allocation: Allocation): boolean {
  const before = reader.get(ALLOCATIONS, allocation.id);
  return before === undefined || isTerminalAllocation(before) !== isTerminalAllocation(allocation);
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
  const write = (inline: number) =>
    state.transact((tx) => {
      const created = change(tx);
      putEvaluations(tx, created.slice(0, inline));
      return { created, rest: created.slice(inline) };
    });
  // Even a few evaluations can be too large, because each can rewrite the row of its job, whose size the job's owner
  // decides.
  const { index, value } = await write(MAX_INLINE_EVALUATIONS).catch((error: unknown) => {
    if (!isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE')) throw error;
    return write(0);
  });
  await writeEvaluations(state, value.rest);
  return { index, value: value.created };
}

/** Writes evaluations, in one transaction if the engine can. */
export async function writeEvaluations(state: StateStore, evaluations: readonly Evaluation[]): Promise<void> {
  for (const evaluation of evaluations) {
    // A system job can have a blocked evaluation for each node, which is too many for one transaction.
    const superseded = supersededBy(state.snapshot(), evaluation);
    if (superseded.length > MAX_INLINE_EVALUATIONS) await cancelBlocked(state, superseded);
  }
  await writeInBatches(
    evaluations,
    async (batch, options) => (await state.transact((tx) => putEvaluations(tx, batch), options)).index,
    batchSizeOf(state),
  );
}

async function cancelBlocked(state: StateStore, canceled: readonly Evaluation[]): Promise<void> {
  await writeInBatches(canceled, async (batch, options) => {
    const { index } = await state.transact((tx) => {
      const unchanged = batch.filter(({ id, modifyIndex }) => tx.get(EVALUATIONS, id)?.modifyIndex === modifyIndex);
      putEvaluations(tx, unchanged);
    }, options);
    return index;
  });
}

function refreshJobsOf(tx: StateTransaction, rows: readonly { namespace: string; jobId: string }[]): void {
  const jobs = new Map<string, JobKey>();
  for (const { namespace, jobId } of rows) jobs.set(jobKey({ namespace, id: jobId }), { namespace, id: jobId });
  for (const key of jobs.values()) refreshJobStatus(tx, key);
}
