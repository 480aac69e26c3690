import type { Job } from '@steppe/domain';
import { APP_META, isAppPart, isAppService } from '@steppe/domain/apps/internal';
import { isSameJob, isSameRelease } from '@steppe/domain/internal';
import type { StateReader, StateTransaction } from '@steppe/state';
import type { AppRecord, StoredRelease } from '@steppe/state/internal';
import { recordOwnersBefore } from '../domains/domain-owners.js';
import { storeStoppedJob, type JobAuthor } from '../jobs/store-job.js';
import { jobVersions, readJob } from '../scheduling/job-rows.js';
import { appKeyOf, cronNameOf, stepKey } from './app-jobs.js';
import { putApp, putContent, rememberCronJobs, syncApp } from './app-rows.js';
import { afterRegistration, afterStop, NONE, withCronTask } from './cron-tasks.js';
import type { HandedRelease } from './handed-release.js';
import { builderOf, leastRulesAfter } from './provenance.js';
import {
  emptyApp,
  findCronNames,
  readApp,
  readContent,
  readCronJob,
  readCronSituation,
  readCronTask,
} from './read-app.js';
import {
  contentOf,
  pinnedVersions,
  releaseOfVersion,
  revertTo,
  servingRelease,
  withOutcome,
  withVersion,
} from './releases.js';
import { changedBetween } from './reverted-values.js';

/** Why a job is written. */
export interface WriteCause {
  readonly author?: JobAuthor;
  readonly release?: HandedRelease | undefined;
  /** The job version that it repeats. */
  readonly revertOf?: number | undefined;
  /** Whether the servers act by themselves: they revert after a failed rollout, or make a cron job follow its app. */
  readonly isAutomatic?: boolean;
}

/** Stores the job if it has changed or is forced, and keeps the pinned versions. */
type Write = (job: Job, pinned?: ReadonlySet<number>, isForced?: boolean) => void;

/** Runs the write of any job. If that belongs to an app, the same transaction changes its record. */
export function recordWrite(tx: StateTransaction, job: Job, cause: WriteCause, write: Write): void {
  recordOwnersBefore(tx, job);
  if (isAppService(job)) return recordService(tx, job, cause, write);
  const name = cause.isAutomatic === true ? undefined : cronNameOf(job);
  const app = name === undefined ? undefined : syncApp(tx, appKeyOf(job));
  const [newest, ...older] = app?.releases ?? [];
  if (name === undefined || app === undefined || newest === undefined) return write(job);
  const situation = readCronSituation(tx, app, name);
  const release = isSameJob(situation.existing, job) ? situation.task.release : NONE;
  const { task, isOfNewest } = job.stop
    ? { task: afterStop(app, { ...situation.task, release }), isOfNewest: false }
    : afterRegistration(
        situation,
        job,
        jobVersions(tx, job).some((each) => isSameJob(each, job)),
      );
  write({ ...job, stop: task.state !== 'scheduled' });
  const releases = isOfNewest ? [rememberCronJobs(tx, app, newest, [job]), ...older] : app.releases;
  putApp(tx, withCronTask({ ...app, releases }, { ...task, jobVersion: readJob(tx, job)?.version ?? NONE }));
}

function recordService(tx: StateTransaction, given: Job, cause: WriteCause, write: Write): void {
  const { author, release: handed } = cause;
  const before = syncApp(tx, given) ?? emptyApp(given);
  const previous = readJob(tx, given);
  // Only registering the same release again starts a stopped app. Another release leaves it stopped, even if it is
  // registered as a plain job.
  const staysStopped = before.keepStopped && (handed !== undefined || !isSameRelease(previous, given));
  const step = readOpenStep(tx, before);
  // After a failed rollout or step, deploying the code that serves is a release too. Otherwise the failure would stay the last word.
  const isAnew = handed?.kind === 'code' && (before.releases[0]?.isAutomatic === true || step !== undefined);
  write(staysStopped ? { ...given, stop: true } : given, pinnedVersions(before.releases), isAnew);
  const job = readJob(tx, given) ?? given;
  const releases =
    job.version === previous?.version
      ? before.releases
      : withOutcome(
          withVersion(before.releases, {
            job,
            previous: isAnew ? undefined : previous,
            details: {
              ...detailsOf(before, cause),
              ...(previous !== undefined && changedBetween(previous, job).length > 0 && { changesValues: true }),
            },
          }),
          job,
        );
  let app: AppRecord = {
    ...before,
    releases,
    initialValues: {},
    keepStopped: before.keepStopped && job.stop,
    leastRules: leastRulesAfter(before, previous, job),
  };
  if (before.releases.length === 0)
    app = { ...app, cronTasks: findCronNames(tx, app).map((name) => readCronTask(tx, app, name)) };
  if (handed !== undefined) app = putHanded(tx, app, handed, author);
  const isStart = previous?.stop === true && !job.stop;
  if (isStart) app = resumedBy(tx, app, author);
  const isRelease = releases.length > before.releases.length;
  if (isStart || isRelease) authorizeCronJobs(tx, before, app.releases[0], author);
  // The release outdates a failed step, whose job would otherwise raise alarms until it is collected.
  if (isRelease && step?.status === 'dead' && !step.stop) storeStoppedJob(tx, step, { keep: Number.POSITIVE_INFINITY });
  putApp(tx, app);
}

/** The job of a pre-deploy step that began after the newest release, and has not succeeded. */
function readOpenStep(reader: StateReader, app: AppRecord): Job | undefined {
  const step = readJob(reader, stepKey(app));
  if (step === undefined || !isAppPart(step) || step.submitTimeMs <= (app.releases[0]?.timeMs ?? 0)) return undefined;
  return app.succeededSteps.includes(step.meta[APP_META.step] ?? '') ? undefined : step;
}

function detailsOf(
  app: AppRecord,
  { author, release, revertOf = release?.revertOf, isAutomatic = false }: WriteCause,
): Partial<StoredRelease> {
  const target = releaseOfVersion(app.releases, revertOf ?? NONE);
  const { name = '', accessorId = '' } = author?.caller ?? {};
  const token = accessorId === 'acls-disabled' ? '' : (name || accessorId).slice(0, MAX_NAME_LENGTH);
  const claimed = release?.claimedAuthor ?? '';
  const commit = release?.commit || (release?.kind === 'values' ? app.releases[0]?.commit : target?.commit);
  return {
    ...(revertOf !== undefined && { kind: 'revert', origin: revertOf }),
    ...(target && { ...revertTo(target), ...contentOf(target) }),
    ...(release && { kind: release.kind, commit: commit ?? '' }),
    ...(!isAutomatic && submitterOf(author)),
    author: token !== '' && claimed !== '' ? `${token} (${claimed})` : token || claimed,
    isAutomatic,
  };
}

const MAX_NAME_LENGTH = 256;

function submitterOf(author: JobAuthor | undefined): Pick<StoredRelease, 'submitter'> {
  const { accessorId = '', name = '' } = author?.caller ?? {};
  return {
    submitter: { accessorId, name: name.slice(0, MAX_NAME_LENGTH), isManagement: author?.isManagement === true },
  };
}

/** Gives the newest release its content, which the cron tasks then have yet to follow. */
function putHanded(
  tx: StateTransaction,
  app: AppRecord,
  handed: HandedRelease,
  author: JobAuthor | undefined,
): AppRecord {
  const [newest, ...older] = app.releases;
  if (newest === undefined) return app;
  const { cronJobs } = handed;
  const spec = handed.spec || (handed.kind === 'revert' ? readContent(tx, app, newest).spec : '');
  const cronNames = cronJobs.flatMap((job) => cronNameOf(job) ?? []);
  // Only a release of code has a builder. The other kinds copy a job, so their submitter is not responsible for what it
  // runs.
  const builder = handed.kind === 'code' ? builderOf(submitterOf(author).submitter) : '';
  const release = putContent(
    tx,
    app,
    { ...newest, ...submitterOf(author), builder, isHandedIn: true, cronNames },
    { spec, cronJobs },
  );
  const cronTasks = app.cronTasks.map((task) => ({ ...task, followed: Math.min(task.followed, newest.version - 1) }));
  return { ...app, releases: [release, ...older], cronTasks };
}

/** The held cron jobs resume on behalf of the caller that starts the app. @throws what `authorize` throws */
export function resumedBy(reader: StateReader, app: AppRecord, author: JobAuthor | undefined): AppRecord {
  for (const { name } of app.cronTasks.filter(({ state }) => state === 'held')) {
    const job = readCronJob(reader, app, name) ?? readCronSituation(reader, app, name).wanted;
    if (job !== undefined) author?.authorize?.(job);
  }
  const serving = servingRelease(app.releases) ?? app.releases[0];
  return {
    ...app,
    releases: app.releases.map((each) => (each === serving ? { ...each, ...submitterOf(author) } : each)),
  };
}

function authorizeCronJobs(
  reader: StateReader,
  app: AppRecord,
  release: StoredRelease | undefined,
  author: Pick<JobAuthor, 'authorize'> | undefined,
): void {
  if (release?.content === servingRelease(app.releases)?.content) return;
  for (const job of readContent(reader, app, release).cronJobs) author?.authorize?.(job);
}

/** Checks the cron jobs that a revert to this job version would bring back. @throws what `authorize` throws */
export function authorizeRevertTarget(reader: StateReader, target: Job, author: Pick<JobAuthor, 'authorize'>): void {
  const app = isAppService(target) ? readApp(reader, target) : undefined;
  if (app !== undefined) authorizeCronJobs(reader, app, releaseOfVersion(app.releases, target.version), author);
}

/** Tells the submitter of a job that {@link recordWrite} has stored it stopped. */
export function stoppedJobWarnings(reader: StateReader, job: Job): readonly string[] {
  if (job.stop || (cronNameOf(job) === undefined && !isAppService(job)) || readJob(reader, job)?.stop !== true)
    return [];
  const app = appKeyOf(job);
  const cause = readJob(reader, app)?.stop === true ? 'its app is stopped' : 'it is paused';
  return [`the job stays stopped, because ${cause}; \`steppe app start\` resumes it`];
}
