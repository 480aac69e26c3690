import { JOB_WIRE, type Allocation, type Job, type JobKey } from '@steppe/domain';
import { isAppService, splitJobId, STEP_PART } from '@steppe/domain/apps/internal';
import { JOB_VERSIONS, type StateReader, type StateTransaction } from '@steppe/state';
import { APP_CONTENTS, APPS, jobKey, jobVersionKey, type AppRecord, type StoredRelease } from '@steppe/state/internal';
import { isDeepStrictEqual } from 'node:util';
import { jobVersion, jobVersions, readJob } from '../scheduling/job-rows.js';
import { appKeyOf, cronKey, cronNameOf, MAX_CRON_TASKS, succeededStep } from './app-jobs.js';
import { NONE } from './cron-tasks.js';
import { emptyApp, readApp, readContent, withStep, type ReleaseContent } from './read-app.js';
import { pruned } from './releases.js';

/** For all cron jobs of a release, as JSON. */
export const MAX_CRON_BYTES = 4 * 1_024 * 1_024;
/** For each namespace. Nothing collects a record without a job. */
export const MAX_UNDEPLOYED_APPS = 1_000;

export const fitsRelease = (cronJobs: readonly Job[]): boolean =>
  cronJobs.length <= MAX_CRON_TASKS &&
  cronJobs.reduce((sum, job) => sum + Buffer.byteLength(JOB_WIRE.write(job)), 0) <= MAX_CRON_BYTES;

/** `undefined` if there is no room for another. */
export const newApp = (reader: StateReader, key: JobKey): AppRecord | undefined =>
  [...reader.find(APPS, 'undeployed', key.namespace)].length < MAX_UNDEPLOYED_APPS ? emptyApp(key) : undefined;

/** Brings the stored record up to date. Every change of a record begins with this. */
export function syncApp(tx: StateTransaction, key: JobKey): AppRecord | undefined {
  const app = readApp(tx, key);
  const row = tx.get(APPS, jobKey(key));
  // Without an index, the record was not derived from the row, which belongs to a purged job.
  if (row !== undefined && (app === undefined || !('createIndex' in app))) deleteApp(tx, key);
  return app && putApp(tx, app);
}

/** Writes a record if it has changed, and drops what it no longer needs. */
export function putApp(tx: StateTransaction, changed: AppRecord): AppRecord {
  const row = tx.get(APPS, jobKey(changed));
  if (isDeepStrictEqual(row, { ...row, ...changed })) return changed;
  const seen = row?.releases[0]?.version ?? NONE;
  const remembered = seen === changed.releases[0]?.version ? changed.releases : rememberSince(tx, changed, seen);
  const { releases, contents } = pruned(
    remembered,
    jobVersions(tx, changed).map(({ version }) => version),
  );
  deleteContents(tx, changed, contents);
  const app = { ...changed, releases };
  tx.put(APPS, app);
  return app;
}

export function deleteApp(tx: StateTransaction, key: JobKey): void {
  tx.delete(APPS, jobKey(key));
  deleteContents(tx, key, new Set());
}

function deleteContents(tx: StateTransaction, key: JobKey, kept: ReadonlySet<number>): void {
  for (const { version } of tx.find(APP_CONTENTS, 'job', jobKey(key)))
    if (!kept.has(version)) tx.delete(APP_CONTENTS, jobVersionKey(key, version));
}

export function putContent(
  tx: StateTransaction,
  { namespace, id }: JobKey,
  release: StoredRelease,
  { spec, cronJobs }: ReleaseContent,
): StoredRelease {
  tx.put(APP_CONTENTS, { namespace, id, version: release.version, spec, cronJobs });
  return { ...release, content: release.version };
}

/** Adds the cron jobs that a release does not have yet, for a later revert to it. */
export function rememberCronJobs(
  tx: StateTransaction,
  app: JobKey,
  release: StoredRelease,
  jobs: readonly Job[],
): StoredRelease {
  const { spec, cronJobs: known } = readContent(tx, app, release);
  const added = jobs.filter((job) => cronNameOf(job) !== undefined && !known.some(({ id }) => id === job.id));
  const cronJobs = [...known, ...added];
  if (added.length === 0 || !fitsRelease(cronJobs)) return release;
  const cronNames = [...new Set([...release.cronNames, ...added.flatMap((job) => cronNameOf(job) ?? [])])];
  return putContent(tx, app, { ...release, cronNames }, { spec, cronJobs });
}

/** Gives deployed releases that came without cron jobs those that they had in the end. */
function rememberSince(tx: StateTransaction, app: AppRecord, seen: number): readonly StoredRelease[] {
  const indexOf = ({ version }: StoredRelease): number =>
    tx.get(JOB_VERSIONS, jobVersionKey(app, version))?.modifyIndex ?? 0;
  return app.releases.map((release, age) => {
    if (release.version < seen || release.isHandedIn || release.outcome !== 'deployed') return release;
    const next = app.releases[age - 1];
    const isOfRelease = ({ jobModifyIndex }: Job): boolean =>
      next === undefined ? jobModifyIndex > indexOf(release) : jobModifyIndex < indexOf(next);
    const jobs = release.cronNames.flatMap((name) => jobVersions(tx, cronKey(app, name)).find(isOfRelease) ?? []);
    return rememberCronJobs(tx, app, release, jobs);
  });
}

/** Records the outcome of a deployment that has ended, if its job is an app. */
export function recordRollout(tx: StateTransaction, key: JobKey): void {
  if (isAppService(readJob(tx, key))) syncApp(tx, key);
}

/** Records a reported allocation, if it is a pre-deploy step that has succeeded. */
export function recordStep(tx: StateTransaction, allocation: Allocation): void {
  const { namespace, jobId: id, jobModifyIndex } = allocation;
  if (splitJobId(id).part !== STEP_PART) return;
  const step = succeededStep(jobVersion(tx, { namespace, id }, jobModifyIndex), allocation);
  if (step === undefined) return;
  const key = appKeyOf({ namespace, id });
  const app = syncApp(tx, key) ?? newApp(tx, key);
  if (app !== undefined) putApp(tx, withStep(app, step));
}
