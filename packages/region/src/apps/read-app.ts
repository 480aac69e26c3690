import type { Job, JobKey } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { isSameRelease } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS, type StateReader } from '@steppe/state';
import {
  APP_CONTENTS,
  APPS,
  jobKey,
  jobVersionKey,
  type AppRecord,
  type StoredCronTask,
  type StoredRelease,
} from '@steppe/state/internal';
import { readNamespace } from '../jobs/store-job.js';
import { newestDeployments, waitingEvaluations } from '../scheduling/job-activity.js';
import { allocationsOfJob, jobOfRow, jobVersions, readJob } from '../scheduling/job-rows.js';
import { isUnreadable } from '../unreadable/unreadable-rows.js';
import { cronKey, cronNameOf, MAX_CRON_TASKS, stepKey, succeededStep } from './app-jobs.js';
import { afterStop, cronTaskOf, NONE, type CronSituation } from './cron-tasks.js';
import { withProvenance } from './provenance.js';
import {
  contentOf,
  releaseOfVersion,
  revertTo,
  servingRelease,
  withOutcome,
  withVersion,
  type Rollout,
} from './releases.js';

const MAX_STEPS = 20;
/** This leaves room for the cron tasks of two releases, and for paused tasks. */
const MAX_RECORDED_TASKS = 3 * MAX_CRON_TASKS;

export const emptyApp = ({ namespace, id }: JobKey): AppRecord => ({
  namespace,
  id,
  keepStopped: false,
  releases: [],
  cronTasks: [],
  initialValues: {},
  volumes: [],
  succeededSteps: [],
});

/**
 * Reads the record of an app, and adds the changes to its jobs since the record was stored. Data of 0.4.0 has only the
 * jobs.
 */
export function readApp(reader: StateReader, key: JobKey): AppRecord | undefined {
  if (readNamespace(reader, key.namespace) === undefined) return undefined;
  const row = reader.get(APPS, jobKey(key));
  if (isJobUnreadable(reader, key)) return row;
  const job = readJob(reader, key);
  if (job === undefined || !isAppService(job)) return row?.releases.length === 0 ? row : undefined;
  const isOfPurgedJob = row !== undefined && row.releases.length > 0 && row.modifyIndex < job.createIndex;
  const known = row === undefined || isOfPurgedJob ? emptyApp(key) : row;
  const stored = known.leastRules === undefined ? withProvenance(known, jobVersions(reader, job)) : known;
  const releases = readReleases(reader, job, stored.releases);
  const app = { ...stored, releases, initialValues: {}, keepStopped: stored.keepStopped && job.stop };
  const names = new Set([
    ...(servingRelease(releases)?.cronNames ?? []),
    ...stored.cronTasks.map(({ name }) => name),
    ...(releases[0]?.cronNames ?? []),
    ...(stored.releases[0]?.lastVersion === job.version ? [] : findCronNames(reader, key)),
  ]);
  const cronTasks = [...names]
    .map((name) => readCronTask(reader, app, name))
    .filter(({ name, state }) => state !== 'removed' || releases.some(({ cronNames }) => cronNames.includes(name)))
    .toSorted((a, b) => Number(a.state === 'removed') - Number(b.state === 'removed'))
    .slice(0, MAX_RECORDED_TASKS)
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return withStep({ ...app, cronTasks }, readLastStep(reader, key));
}

export function isJobUnreadable(reader: StateReader, key: JobKey): boolean {
  const row = reader.get(JOBS, jobKey(key));
  return row === undefined
    ? isUnreadable(reader, JOBS, jobKey(key))
    : isUnreadable(reader, JOB_VERSIONS, jobVersionKey(key, row.version));
}

function readReleases(reader: StateReader, current: Job, stored: readonly StoredRelease[]): readonly StoredRelease[] {
  const seen = stored[0]?.lastVersion ?? NONE;
  if (seen === current.version && stored[0]?.outcome !== 'pending') return stored;
  const versions = jobVersions(reader, current).filter(isAppService);
  let releases = stored;
  for (const job of versions.filter(({ version }) => version >= seen).toReversed()) {
    if (job.version > seen) {
      const earlier = versions.filter(({ version }) => version < job.version);
      const previous = earlier.find(({ version }) => version >= (releases[0]?.version ?? 0));
      const repeated = isSameRelease(previous, job) ? undefined : earlier.find((each) => isSameRelease(each, job));
      const target = repeated && releaseOfVersion(releases, repeated.version);
      const isServing = target === servingRelease(releases);
      // Nobody has checked the author's right to the cron jobs, so only those that run anyway are inherited.
      const details = target && {
        ...revertTo(target),
        ...(isServing && { ...contentOf(target), isAutomatic: job.stable }),
      };
      releases = withVersion(releases, { job, previous, details: details ?? {} });
    }
    releases = withOutcome(releases, job, readRollout(reader, job, current));
  }
  return releases;
}

function readRollout(reader: StateReader, job: Job, current: Job): Rollout | undefined {
  for (const each of newestDeployments(reader, job)) {
    if (each.jobVersion < job.version || each.jobCreateIndex !== current.createIndex) break;
    if (each.jobVersion === job.version) return each;
  }
  // Stability outlasts a collected deployment, but an automatic revert is stable before it has one.
  const [waiting] = job.version === current.version ? waitingEvaluations(reader, job, 'pending') : [];
  return job.stable && waiting === undefined ? { status: 'successful', statusDescription: '' } : undefined;
}

/** This also visits their launches, so it is not for every write. */
export const findCronNames = (reader: StateReader, app: JobKey): readonly string[] =>
  [...reader.range(JOBS, { prefix: jobKey(cronKey(app, '')) })].flatMap(
    (row) => cronNameOf(jobOfRow(reader, row)) ?? [],
  );

export function readCronTask(reader: StateReader, app: AppRecord, name: string): StoredCronTask {
  const task = cronTaskOf(app, name);
  const job = readCronJob(reader, app, name);
  const jobVersion = job?.version ?? NONE;
  if (jobVersion === task.jobVersion) return task;
  const [newest] = app.releases;
  const begun = newest && reader.get(JOB_VERSIONS, jobVersionKey(app, newest.version));
  const isLater = job !== undefined && begun !== undefined && job.jobModifyIndex > begun.modifyIndex;
  const seen = {
    ...task,
    jobVersion,
    release: NONE,
    followed: isLater && newest?.isHandedIn === false ? begun.version : task.followed,
  };
  if (job?.stop === false) return { ...seen, state: 'scheduled' };
  return task.state === 'scheduled' || (isLater && newest?.cronNames.includes(name) === true)
    ? afterStop(app, seen)
    : seen;
}

/** `undefined` also if another job has its ID. */
export function readCronJob(reader: StateReader, app: JobKey, name: string): Job | undefined {
  const job = readJob(reader, cronKey(app, name));
  return job !== undefined && cronNameOf(job) === name ? job : undefined;
}

export interface ReleaseContent {
  /** JSON, or empty. */
  readonly spec: string;
  readonly cronJobs: readonly Job[];
}

export const readContent = (reader: StateReader, app: JobKey, release: StoredRelease | undefined): ReleaseContent =>
  (release && reader.get(APP_CONTENTS, jobVersionKey(app, release.content))) ?? { spec: '', cronJobs: [] };

export function readCronSituation(reader: StateReader, app: AppRecord, name: string): CronSituation {
  const { id } = cronKey(app, name);
  return {
    app,
    isAppStopped: readJob(reader, app)?.stop !== false,
    task: cronTaskOf(app, name),
    existing: readCronJob(reader, app, name),
    wanted: readContent(reader, app, servingRelease(app.releases)).cronJobs.find((job) => job.id === id),
  };
}

function readLastStep(reader: StateReader, app: JobKey): string | undefined {
  const job = readJob(reader, stepKey(app));
  if (job === undefined) return undefined;
  const own = [...allocationsOfJob(reader, job)].filter(({ jobVersion }) => jobVersion === job.version);
  return own.map((each) => succeededStep(job, each)).find(Boolean);
}

export const withStep = (app: AppRecord, step: string | undefined): AppRecord =>
  step === undefined
    ? app
    : { ...app, succeededSteps: [...app.succeededSteps.filter((each) => each !== step), step].slice(-MAX_STEPS) };
