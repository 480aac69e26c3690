import type { JobKey, Plan } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, jobKey, jobVersionKey, NODES, VOLUME_CLAIMS } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { allocationsOfJob, readJob } from '../scheduling/job-rows.js';
import { requireReadable, rowUnreadable, unreadableIn } from './unreadable-rows.js';

/**
 * Checks that a scheduler has seen all rows about a job. It treats an unreadable row as deleted, and would stop or
 * duplicate allocations.
 * @throws ROW_UNREADABLE, PLAN_PREDATES_REPAIR
 */
export function requireReadableInputs(reader: StateReader, { job, snapshotIndex }: Plan): void {
  // The row was still unreadable in the scheduler's snapshot.
  if (reader.repairIndex() > snapshotIndex) throw regionError('PLAN_PREDATES_REPAIR');
  requireReadableJob(reader, job);
}

function requireReadableJob(reader: StateReader, key: JobKey): void {
  requireReadable(reader, JOBS, jobKey(key));
  const job = readJob(reader, key);
  if (job === undefined || job.stop) return;
  requireReadable(reader, JOB_VERSIONS, jobVersionKey(key, job.version));
  const mention = `"JobID":${JSON.stringify(key.id)}`;
  for (const table of [ALLOCATIONS, DEPLOYMENTS, VOLUME_CLAIMS]) {
    const row = unreadableIn(reader, table).find(({ value }) => value.includes(mention));
    if (row !== undefined) throw rowUnreadable(row.table, row.key);
  }
  if (unreadableIn(reader, NODES).length === 0) return;
  for (const allocation of allocationsOfJob(reader, key)) {
    if (!isTerminalAllocation(allocation)) requireReadable(reader, NODES, allocation.nodeId);
  }
}
