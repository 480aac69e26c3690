import type { Job, JobKey } from '@steppe/domain';
import { isSameJob, warningText } from '@steppe/domain/internal';
import { APP_META, cronId, isAppPart, isAppService, partId } from '@steppe/domain/apps/internal';
import { TimeSlicer, type Clock } from '@steppe/runtime';
import { JOBS, type StateReader, type StateStore } from '@steppe/state';
import { APPS, jobKey, type AppRecord } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { withReview, type WithAdmissions } from '../jobs/admission/job-admissions.js';
import { requireAdmitted } from '../jobs/admission/verdict.js';
import { admitSubmittedJob } from '../jobs/admit-job.js';
import type { JobRegistry, JobWrite, RegisterOptions } from '../jobs/job-registry.js';
import type { JobSettings } from '../jobs/job-settings.js';
import { readNamespace, requireRegistration, type JobAuthor } from '../jobs/store-job.js';
import { jobOfRow, readJob } from '../scheduling/job-rows.js';
import { appKeyOf, cronNameOf } from './app-jobs.js';
import { deleteApp, fitsRelease, MAX_CRON_BYTES, MAX_UNDEPLOYED_APPS, newApp, putApp, syncApp } from './app-rows.js';
import type { CronFollower } from './cron-follower.js';
import { requireOwnJob, type HandedRelease } from './handed-release.js';
import { readApp, readContent } from './read-app.js';
import { resumedBy } from './record-write.js';
import { releaseOfVersion } from './releases.js';

interface AppsDeps extends WithAdmissions {
  readonly state: StateStore;
  readonly jobs: Pick<JobRegistry, 'register' | 'deregister'>;
  readonly follower: CronFollower;
  readonly clock: Clock;
}

const NAME = /^[^\s/\0]{1,128}$/;
const AS_GIVEN = { evalPriority: 0, preserveCounts: false, preserveResources: false };
const STOP = { purge: false, evalPriority: 0, noShutdownDelay: false };

/** The operations on an app as a whole. */
export class Apps {
  readonly #settings: JobSettings;
  readonly #deps: AppsDeps;

  constructor(settings: JobSettings, deps: AppsDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  /** Creates the record if there is none. @throws APP_REQUEST_INVALID, APP_CONFLICT */
  async update(
    key: JobKey,
    changes: Partial<Pick<AppRecord, 'initialValues' | 'volumes' | 'succeededSteps'>>,
    cas?: number,
  ): Promise<void> {
    await this.#deps.state.transact((tx) => {
      if (!NAME.test(key.id)) throw invalid('the name of an app has 1 to 128 characters, and no slash or space');
      if (readNamespace(tx, key.namespace) === undefined)
        throw invalid(`the namespace ${goQuote(key.namespace)} does not exist`);
      const index = tx.get(APPS, jobKey(key))?.modifyIndex ?? 0;
      if (cas !== undefined && cas !== index) throw conflict(`the app has changed: its index is ${index}, not ${cas}`);
      const app = syncApp(tx, key) ?? newApp(tx, key);
      if (app === undefined)
        throw conflict(`a namespace can have at most ${MAX_UNDEPLOYED_APPS} apps without a release`);
      if (app.releases.length > 0 && Object.keys(changes.initialValues ?? {}).length > 0)
        throw conflict('the app has been deployed, so its values change with a release');
      putApp(tx, { ...app, ...changes });
    });
  }

  /** @throws APP_NOT_FOUND, APP_CONFLICT */
  async delete(key: JobKey): Promise<void> {
    await this.#deps.state.transact((tx) => {
      if (requireApp(tx, key).releases.length > 0)
        throw conflict('the app has a service job; purging that deletes the record');
      deleteApp(tx, key);
    });
  }

  /** @throws APP_REQUEST_INVALID, APP_CONFLICT, and as `JobRegistry.register` for each of the jobs */
  async release(
    service: Job,
    options: Omit<RegisterOptions, keyof typeof AS_GIVEN> & { readonly release: HandedRelease },
  ): Promise<JobWrite> {
    const { state, jobs, clock } = this.#deps;
    const { release } = options;
    const snapshot = state.snapshot();
    const target = releaseOfVersion(readApp(snapshot, service)?.releases ?? [], release.revertOf ?? -1);
    const earlier = readContent(snapshot, service, target).cronJobs;
    const cronJobs: Job[] = [];
    const warnings = new Set(options.warnings);
    const turns = new TimeSlicer(clock);
    // The leader reviews them again in the transactions that register them.
    for (const given of release.cronJobs) {
      if (turns.isOver) await turns.next();
      requireCronJob(service, given, cronJobs);
      requireOwnJob(snapshot, given);
      const valid = admitSubmittedJob(snapshot, { ...given, parentId: '' }, this.#settings);
      const operation = isSameJob(
        earlier.find(({ id }) => id === given.id),
        valid.job,
      )
        ? 'revert'
        : 'register';
      const verdict = await withReview(this.#deps, options, (review) =>
        requireAdmitted(review(snapshot, valid.job, operation)),
      );
      requireCronJob(service, verdict.job, cronJobs);
      cronJobs.push(verdict.job);
      for (const warning of [...valid.warnings, ...verdict.warnings]) warnings.add(`${given.id}: ${warning}`);
    }
    if (!fitsRelease(cronJobs)) throw invalid(`the cron jobs of a release can have at most ${MAX_CRON_BYTES} bytes`);
    return jobs.register(service, {
      ...options,
      ...AS_GIVEN,
      warnings: [...warnings],
      release: { ...release, cronJobs },
    });
  }

  /** Leaves a pre-deploy step alone, because half a migration is worse than a whole one. @throws APP_NOT_FOUND, APP_CONFLICT */
  async stop(key: JobKey): Promise<JobWrite> {
    const { state, jobs, follower } = this.#deps;
    requireService(state.snapshot(), key);
    const write = await jobs.deregister(key, STOP);
    await state.transact((tx) => {
      const app = syncApp(tx, key);
      if (app === undefined || !requireService(tx, key).stop)
        throw conflict('the app has changed while it was stopped');
      putApp(tx, { ...app, keepStopped: true });
    });
    await follower.follow(key);
    const snapshot = state.snapshot();
    for (const row of snapshot.range(JOBS, { prefix: jobKey({ ...key, id: partId(key.id, '') }) })) {
      const job = jobOfRow(snapshot, row);
      if (job.status !== 'dead' && !job.stop && job.parentId !== '' && isAppPart(job)) await jobs.deregister(job, STOP);
    }
    return write;
  }

  /** @throws APP_NOT_FOUND, APP_CONFLICT, and as `JobRegistry.register` */
  async start(key: JobKey, author: JobAuthor): Promise<JobWrite> {
    const { state, jobs, follower } = this.#deps;
    const job = requireService(state.snapshot(), key);
    const { jobModifyIndex } = job;
    const resumed = (reader: StateReader): AppRecord => {
      requireRegistration(reader, author);
      const app = requireApp(reader, key);
      const cronTasks = app.cronTasks.map((task) =>
        task.state === 'paused' ? ({ ...task, state: 'held' } as const) : task,
      );
      return cronTasks.some((task) => task.state === 'held') ? resumedBy(reader, { ...app, cronTasks }, author) : app;
    };
    // A caller that may not resume the cron jobs starts nothing.
    resumed(state.snapshot());
    const options = { ...author, ...AS_GIVEN, enforceIndex: jobModifyIndex };
    const write = job.stop ? await jobs.register({ ...job, stop: false }, options) : undefined;
    const { index } = await state.transact((tx) => syncApp(tx, key) && putApp(tx, resumed(tx)));
    const warnings = [write?.warnings, warningText(await follower.follow(key))].filter(Boolean).join('\n');
    return { evalId: '', evalCreateIndex: 0, jobModifyIndex, index, ...write, warnings };
  }
}

const invalid = (reason: string): Error => regionError('APP_REQUEST_INVALID', reason);
const conflict = (reason: string): Error => regionError('APP_CONFLICT', reason);

/** @throws APP_NOT_FOUND */
export function requireApp(reader: StateReader, key: JobKey): AppRecord {
  const app = readApp(reader, key);
  if (app === undefined) throw regionError('APP_NOT_FOUND');
  return app;
}

function requireService(reader: StateReader, key: JobKey): Job {
  requireApp(reader, key);
  const job = readJob(reader, key);
  if (job === undefined || !isAppService(job)) throw conflict('the app has not been deployed yet');
  return job;
}

function requireCronJob(service: Job, job: Job, others: readonly Job[]): void {
  const subject = `the cron job ${goQuote(job.id)}`;
  if (cronNameOf(job) === undefined || jobKey(appKeyOf(job)) !== jobKey(service))
    throw invalid(
      `${subject} must be a periodic job ${cronId(service.id, 'NAME')} in the app's namespace, with the meta ${APP_META.app} = ${goQuote(service.id)}`,
    );
  if (job.stop) throw invalid(`${subject} must not be stopped`);
  if (others.some(({ id }) => id === job.id)) throw invalid(`${subject} occurs twice`);
}
