import { DENY_ALL_ACL, type TokenResolver } from '@steppe/acl';
import type { Job, JobKey } from '@steppe/domain';
import { isSameJob } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { StateStore, StateTransaction } from '@steppe/state';
import { ACL_TOKENS, jobKey, type AppRecord, type StoredCronTask, type StoredRelease } from '@steppe/state/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import { isDeepStrictEqual } from 'node:util';
import { regionError } from '../errors.js';
import { withReview, type WithAdmissions } from '../jobs/admission/job-admissions.js';
import { requireAdmitted, type Review } from '../jobs/admission/verdict.js';
import { admitSubmittedJob } from '../jobs/admit-job.js';
import type { JobSettings } from '../jobs/job-settings.js';
import { putJob, sourceOf, stopJob } from '../jobs/put-job.js';
import type { JobAuthor } from '../jobs/store-job.js';
import { readJob } from '../scheduling/job-rows.js';
import { cronKey, cronNameOf } from './app-jobs.js';
import { putApp, syncApp } from './app-rows.js';
import { cronTaskOf, NONE, planCronTask, withCronTask } from './cron-tasks.js';
import { requireOwnJob } from './handed-release.js';
import { isJobUnreadable, readCronJob, readCronSituation } from './read-app.js';
import { MAX_DESCRIPTION_LENGTH, servingRelease } from './releases.js';
import { holdCronJobs } from './stop-cron-jobs.js';

interface CronFollowerDeps extends WithAdmissions {
  readonly state: StateStore;
  readonly resolver: TokenResolver;
  readonly clock: Clock;
}

type Submitter = StoredRelease['submitter'];

/** The codes of errors that concern the job, and not the storage. */
const REFUSAL = /^(?:JOB|APP)_/;
/** Each write causes another attempt, and a rule may word each refusal differently. */
const REWORD_MS = 10_000;

/** Makes the cron jobs of an app those of the release that serves, on behalf of its submitter. */
export class CronFollower {
  readonly #settings: JobSettings;
  readonly #deps: CronFollowerDeps;
  /** When the problem of a cron job was written, in monotonic time. */
  readonly #wordedAtMs = new LRUCache<string, number>({ max: 1_000 });

  constructor(settings: JobSettings, deps: CronFollowerDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  /** Also brings the record up to date. @returns why cron jobs were refused */
  async follow(key: JobKey): Promise<readonly string[]> {
    const { state, clock } = this.#deps;
    const { value: app } = await state.transact((tx) => {
      if (isJobUnreadable(tx, key)) return undefined;
      const synced = syncApp(tx, key);
      if (synced === undefined || readJob(tx, key)?.stop !== true) return synced;
      return putApp(tx, holdCronJobs(tx, synced, { ...this.#settings, nowMs: clock.now() }));
    });
    if (app === undefined) return [];
    const problems: string[] = [];
    for (const task of app.cronTasks) {
      if (isDeepStrictEqual(planCronTask(readCronSituation(state.snapshot(), app, task.name)).task, task)) continue;
      try {
        await this.#followTask(app, task.name);
      } catch (error) {
        if (!isSteppeError(error) || !REFUSAL.test(error.code)) throw error;
        const problem = errorMessage(error).trim().slice(0, MAX_DESCRIPTION_LENGTH);
        problems.push(`cron task ${task.name}: ${problem}`);
        const id = jobKey(cronKey(app, task.name));
        if (task.problem !== '' && clock.monotonic() - (this.#wordedAtMs.get(id) ?? -Infinity) < REWORD_MS) continue;
        this.#wordedAtMs.set(id, clock.monotonic());
        await this.#changeTask(app, (_tx, current) => ({ ...cronTaskOf(current, task.name), problem }));
      }
    }
    return problems;
  }

  async #followTask(seen: AppRecord, name: string): Promise<void> {
    const author = await this.#resolveAuthor(submitterOf(seen));
    await withReview(this.#deps, author, (review) =>
      this.#changeTask(seen, (tx, app) => {
        const { task, job } = planCronTask(readCronSituation(tx, app, name));
        if (job !== undefined) this.#putJob(tx, job, author, review);
        return { ...task, jobVersion: readCronJob(tx, app, name)?.version ?? NONE };
      }),
    );
  }

  async #changeTask(seen: AppRecord, change: (tx: StateTransaction, app: AppRecord) => StoredCronTask): Promise<void> {
    await this.#deps.state.transact((tx) => {
      const app = syncApp(tx, seen);
      // The write that has changed the submitter causes another round.
      if (app === undefined || !isDeepStrictEqual(submitterOf(app), submitterOf(seen))) return;
      putApp(tx, withCronTask(app, change(tx, app)));
    });
  }

  #putJob(tx: StateTransaction, wanted: Job, author: JobAuthor, review: Review): void {
    requireOwnJob(tx, wanted);
    const existing = readJob(tx, wanted);
    const same = isSameJob(existing, wanted) ? existing : undefined;
    const stamp = { nowMs: this.#deps.clock.now(), trackedVersions: this.#settings.trackedVersions, isAutomatic: true };
    if (same?.stop === wanted.stop) return;
    if (same?.stop === false) return void stopJob(tx, same, stamp);
    const { job: valid } = admitSubmittedJob(tx, wanted, this.#settings);
    const { job } = requireAdmitted(review(tx, valid, author.caller === undefined ? 'auto-revert' : 'register'));
    if (cronNameOf(job) === undefined)
      throw regionError('APP_CONFLICT', 'admission rules take the job away from its app');
    putJob(tx, job, existing, { ...stamp, author, source: sourceOf(tx, same) });
  }

  /** Admission rules see the submitter with its present rights, which are none once its token has gone. */
  async #resolveAuthor(submitter: Submitter): Promise<JobAuthor> {
    if (submitter === undefined) return { isManagement: false };
    const { state, resolver } = this.#deps;
    const { accessorId, name, isManagement } = submitter;
    const secret = state.snapshot().get(ACL_TOKENS, accessorId)?.secretId;
    const present = await Promise.resolve()
      .then(() => resolver.resolve(secret))
      .catch(() => undefined);
    const acl = present?.accessorId === accessorId ? present.acl : DENY_ALL_ACL;
    return { isManagement, caller: Object.freeze({ accessorId, name, acl, workload: undefined }) };
  }
}

const submitterOf = ({ releases }: AppRecord): Submitter => (servingRelease(releases) ?? releases[0])?.submitter;
