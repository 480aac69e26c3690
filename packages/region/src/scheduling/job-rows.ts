import type { Allocation, Deployment, Evaluation, Job, JobKey } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import { isDisplaced } from '@steppe/scheduler/internal';
import { EVALUATIONS, JOB_VERSIONS, JOBS, type JobRow, type StateReader, type StateTransaction } from '@steppe/state';
import {
  ALLOCATIONS,
  CRASHES,
  DEPLOYMENTS,
  IMPORT_RECORDS,
  importKey,
  JOB_SUBMISSIONS,
  jobKey,
  jobVersionKey,
} from '@steppe/state/internal';
import { IMPORT_DESCRIPTIONS, importedStatus, isHold } from '../import/job-holds.js';
import { countChild } from '../launches/job-children.js';
import { deleteDerivedRows, putDerivedRows } from '../launches/derived-rows.js';
import { isUnreadable } from '../unreadable/unreadable-rows.js';
import { deleteClaimsOfJob } from '../volumes/volume-claims.js';
import { deleteAllocations } from './allocation-deletes.js';
import { activeDeployments, anyLiveAllocation, mostOpenEvaluation } from './job-activity.js';
import { jobStatus } from './job-status.js';
import { versionsToDrop } from './kept-versions.js';
import { deleteScalingEvents } from './scaling-events.js';
import { keptMarks, markVersion, withMarks } from './version-marks.js';

/** Caches composed jobs as long as their rows exist, because schedulers read the same jobs repeatedly. */
const composed = new WeakMap<JobRow, Job>();
/** The same for versions, which are read for each allocation. */
const indexed = new WeakMap<Job, Job>();

/** Reads a job: its newest version, with its status and indexes. */
export function readJob(reader: StateReader, key: JobKey): Job | undefined {
  const row = reader.get(JOBS, jobKey(key));
  return row === undefined ? undefined : jobOfRow(reader, row);
}

/** Composes the job of a row in {@link JOBS}. */
export function jobOfRow(reader: StateReader, row: JobRow): Job {
  const known = composed.get(row);
  if (known !== undefined) return known;
  const version = reader.get(JOB_VERSIONS, jobVersionKey(row, row.version));
  if (version === undefined) throw new Error(`job ${jobKey(row)} has no version ${row.version}`);
  const { status, createIndex, modifyIndex, imported } = row;
  const indexes = { createIndex, modifyIndex, jobModifyIndex: version.modifyIndex };
  const described = imported === undefined ? {} : { statusDescription: IMPORT_DESCRIPTIONS[imported] };
  const job = Object.freeze({ ...withMarks(version, row), status, ...described, ...indexes });
  composed.set(row, job);
  return job;
}

/** The versions that a job can be reverted to, the newest first. */
export function jobVersions(reader: StateReader, key: JobKey): readonly Job[] {
  const row = reader.get(JOBS, jobKey(key));
  return [...reader.find(JOB_VERSIONS, 'job', jobKey(key))]
    .filter((job) => row?.dropped?.includes(job.version) !== true && !isPlaceholder(reader, job))
    .map((version) => withJobModifyIndex(withMarks(version, row)))
    .toReversed();
}

/** The version with this index, see `Job.jobModifyIndex`. */
export function jobVersion(reader: StateReader, key: JobKey, jobModifyIndex: number): Job | undefined {
  for (const version of reader.find(JOB_VERSIONS, 'job', jobKey(key))) {
    if (version.modifyIndex === jobModifyIndex && !isPlaceholder(reader, version)) return withJobModifyIndex(version);
  }
  return undefined;
}

/** The job version of an allocation, or else the current job; `undefined` if the job was purged or is unreadable. */
export function jobOfAllocation(
  reader: StateReader,
  { namespace, jobId, jobModifyIndex }: Allocation,
): Job | undefined {
  const key = { namespace, id: jobId };
  const job = jobVersion(reader, key, jobModifyIndex) ?? readJob(reader, key);
  return job === undefined || isPlaceholder(reader, job) ? undefined : job;
}

const isPlaceholder = (reader: StateReader, job: Job): boolean =>
  job.taskGroups.length === 0 && isUnreadable(reader, JOB_VERSIONS, jobVersionKey(job, job.version));

function withJobModifyIndex(version: Job): Job {
  let job = indexed.get(version);
  if (job === undefined)
    indexed.set(version, (job = Object.freeze({ ...version, jobModifyIndex: version.modifyIndex })));
  return job;
}

export const evaluationsOfJob = (reader: StateReader, key: JobKey): Iterable<Evaluation> =>
  reader.find(EVALUATIONS, 'job', jobKey(key));

export const allocationsOfJob = (reader: StateReader, key: JobKey): Iterable<Allocation> =>
  reader.find(ALLOCATIONS, 'job', jobKey(key));

export const deploymentsOfJob = (reader: StateReader, key: JobKey): Iterable<Deployment> =>
  reader.find(DEPLOYMENTS, 'job', jobKey(key));

/**
 * Writes a new version of a job and assigns its number.
 * @param options - `keep`: number of versions kept, besides those with a tag and the `pinned` ones; `isStable`: default
 * false; `first`: number of the first version, default 0
 */
export function putJobVersion(
  tx: StateTransaction,
  job: Job,
  {
    keep,
    pinned,
    isStable = false,
    first = 0,
  }: {
    readonly keep: number;
    readonly pinned?: ReadonlySet<number> | undefined;
    readonly isStable?: boolean;
    readonly first?: number;
  },
): void {
  const before = tx.get(JOBS, jobKey(job));
  // A job that an earlier version of Steppe purged may have left versions that allocations still use.
  const last = before?.version ?? jobVersions(tx, job)[0]?.version ?? first - 1;
  const version = last + 1;
  tx.put(JOB_VERSIONS, { ...job, version, status: '', stable: false, versionTag: undefined });
  const { namespace, id } = job;
  const dropped = dropVersions(tx, job, keep, pinned);
  const row = { namespace, id, version, ...keptMarks(before, tx.find(JOB_VERSIONS, 'job', jobKey(job))) };
  // Only a release ends a hold: the job may still run on Nomad.
  const hold = isHold(before?.imported) ? ({ imported: 'held' } as const) : undefined;
  const status = hold === undefined ? statusOf(tx, job, before ?? job) : importedStatus('held', job);
  tx.put(JOBS, { ...row, status, ...hold, ...(dropped.length > 0 ? { dropped } : {}) });
  putDerivedRows(tx, job, { before: before?.status, after: status });
  if (isStable) markVersion(tx, job, version, { stable: true });
}

const statusOf = (reader: StateReader, job: Job, row: JobRow): string =>
  jobStatus(job, anyLiveAllocation(reader, row), mostOpenEvaluation(reader, job), activeDeployments(reader, job));

/** Updates a job's status after its deployments, evaluations or allocations have changed. */
export function refreshJobStatus(tx: StateTransaction, key: JobKey): void {
  const row = tx.get(JOBS, jobKey(key));
  if (row === undefined || row.imported !== undefined) return;
  const job = jobOfRow(tx, row);
  const status = statusOf(tx, job, row);
  if (status === row.status) return;
  tx.put(JOBS, { ...row, status });
  countChild(tx, job, { before: row.status, after: status });
}

/**
 * Deletes a job with its versions, deployments, scaling events, volume claims and allocations, which stops the
 * allocations on their nodes. Evaluations are kept.
 */
export function deleteJob(tx: StateTransaction, key: JobKey): void {
  const job = readJob(tx, key);
  if (job !== undefined) countChild(tx, job, { before: job.status, after: 'dead' });
  deleteAllocations(tx, [...allocationsOfJob(tx, key)]);
  tx.delete(JOBS, jobKey(key));
  tx.delete(CRASHES, jobKey(key));
  tx.delete(IMPORT_RECORDS, importKey({ kind: 'jobs', key: jobKey(key) }));
  deleteDerivedRows(tx, key);
  for (const { id } of deploymentsOfJob(tx, key)) tx.delete(DEPLOYMENTS, id);
  deleteScalingEvents(tx, key);
  deleteClaimsOfJob(tx, key);
  deleteUnused(tx, key, [...tx.find(JOB_VERSIONS, 'job', jobKey(key))]);
}

/**
 * Deletes the remaining versions of a purged job after its allocations have been deleted. Earlier versions of Steppe
 * left both when a job was purged.
 */
export function deletePurgedVersions(tx: StateTransaction, key: JobKey): void {
  if (tx.get(JOBS, jobKey(key)) !== undefined || isUnreadable(tx, JOBS, jobKey(key))) return;
  deleteUnused(tx, key, [...tx.find(JOB_VERSIONS, 'job', jobKey(key))]);
}

/** The keys of this many versions and their sources fit into a commit, whatever their length. */
export const MAX_VERSIONS_AT_ONCE = 64;

/**
 * Drops excess versions.
 * @returns the versions that must be deleted later, because allocations use them or because they are too many for one
 *   commit
 */
function dropVersions(
  tx: StateTransaction,
  key: JobKey,
  keep: number,
  pinned?: ReadonlySet<number>,
): readonly number[] {
  const row = tx.get(JOBS, jobKey(key));
  const stored = [...tx.find(JOB_VERSIONS, 'job', jobKey(key))];
  const gone = new Set(row?.dropped);
  const listed = stored.filter(({ version }) => !gone.has(version)).map((version) => withMarks(version, row));
  for (const version of versionsToDrop(listed, keep)) if (pinned?.has(version) !== true) gone.add(version);
  return deleteUnused(
    tx,
    key,
    stored.filter(({ version }) => gone.has(version)),
    MAX_VERSIONS_AT_ONCE,
  );
}

/**
 * Deletes the source files of the given versions, and the versions that no allocation uses.
 * @returns the versions that remain
 */
function deleteUnused(
  tx: StateTransaction,
  key: JobKey,
  versions: readonly Job[],
  limit = Infinity,
): readonly number[] {
  if (versions.length === 0) return [];
  const inUse = new Set<number>();
  for (const allocation of allocationsOfJob(tx, key)) {
    if (!isClientTerminal(allocation) || passesOnVersion(allocation)) inUse.add(allocation.jobModifyIndex);
  }
  const remaining: number[] = [];
  let count = 0;
  for (const { version, modifyIndex } of versions) {
    const hasRoom = count < limit;
    const hadSource = hasRoom && tx.delete(JOB_SUBMISSIONS, jobVersionKey(key, version));
    const isDeleted = hasRoom && !inUse.has(modifyIndex) && tx.delete(JOB_VERSIONS, jobVersionKey(key, version));
    if (!isDeleted) remaining.push(version);
    if (hadSource || isDeleted) count += 1;
  }
  return remaining;
}

/** While a deployment is held, the replacement of a failed or lost allocation gets its version. */
const passesOnVersion = (ended: Allocation): boolean =>
  ended.jobType === 'service' && ended.nextAllocation === '' && (ended.desiredStatus === 'run' || isDisplaced(ended));
