import type { Job, JobKey } from '@steppe/domain';
import { goQuote, nextLaunch } from '@steppe/domain';
import type { Clock, Random } from '@steppe/runtime';
import type { StateReader, StateStore, StateTransaction } from '@steppe/state';
import { jobKey, PERIODIC_LAUNCHES } from '@steppe/state';
import { regionError } from '../errors.js';
import type { JobSettings } from '../jobs/job-settings.js';
import type { JobAuthor } from '../jobs/store-job.js';
import { rejectionReason, SERVER_AUTHOR } from '../jobs/store-job.js';
import { readJob } from '../scheduling/job-rows.js';
import { childPrefix, hasActiveChild } from './job-children.js';
import { dueTime, isScheduled } from './launch-times.js';
import { freeId, launchChild } from './launch-child.js';

export interface PeriodicJobsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

/** The evaluation of a launched job. */
export interface LaunchWrite {
  readonly evalId: string;
  readonly evalCreateIndex: number;
  /** Index of the write. */
  readonly index: number;
}

/** The outcome of a scheduled launch. */
export interface DueLaunch {
  /** The launched job; `undefined` if the launch was refused, or skipped because an earlier one still runs. */
  readonly childId: string | undefined;
  /** Why the namespace or the node pool of the job no longer allows it. */
  readonly refusal?: string;
}

interface Launch {
  readonly author: JobAuthor;
  readonly launchMs: number;
  readonly nowMs: number;
  readonly evalId: string;
}

/** A launch delayed by more than this also covers all launches that were due since. */
const MAX_LATE_MS = 5_000;

/** Launches periodic jobs. Each launch is one transaction, which also advances the schedule. */
export class PeriodicJobs {
  readonly #settings: Pick<JobSettings, 'trackedVersions'>;
  readonly #deps: PeriodicJobsDeps;

  constructor(settings: Pick<JobSettings, 'trackedVersions'>, deps: PeriodicJobsDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  /**
   * Launches a job now, even if an earlier launch still runs.
   * @throws JOB_NOT_FOUND, JOB_REQUEST_INVALID, JOB_INVALID, JOB_REGISTRATION_REJECTED, and what a transaction throws
   */
  async force(key: JobKey, author: JobAuthor = SERVER_AUTHOR): Promise<LaunchWrite> {
    const { state, clock, random } = this.#deps;
    const evalId = random.uuid();
    const nowMs = clock.now();
    const { index } = await state.transact((tx) => {
      this.#launch(tx, assertLaunchable(tx, key), { author, launchMs: nowMs, nowMs, evalId });
    });
    return { evalId, evalCreateIndex: index, index };
  }

  /**
   * Launches a job if it is due. Idempotent, because the stored time of the last launch decides.
   * @param leaderSinceMs - a job that was due earlier has missed its time, and is launched once for all missed times
   * @returns `undefined` if the job is not due
   * @throws what a transaction throws
   */
  async launchDue({ namespace, id }: JobKey, leaderSinceMs: number): Promise<DueLaunch | undefined> {
    const { state, clock, random } = this.#deps;
    const evalId = random.uuid();
    const nowMs = clock.now();
    const { value } = await state.transact((tx): DueLaunch | undefined => {
      const row = tx.get(PERIODIC_LAUNCHES, jobKey({ namespace, id }));
      const dueMs = row && dueTime(tx, row);
      const job = readJob(tx, { namespace, id });
      if (job === undefined || dueMs === undefined || dueMs > nowMs) return undefined;
      const isMissed = dueMs < leaderSinceMs || (nowMs - dueMs > MAX_LATE_MS && isDueAgain(job, { dueMs, nowMs }));
      const launchMs = isMissed ? nowMs : dueMs;
      tx.put(PERIODIC_LAUNCHES, { namespace, id, launchMs });
      if (job.periodic?.prohibitOverlap === true && hasActiveChild(tx, job)) return { childId: undefined };
      const refusal = rejectionReason(tx, job);
      if (refusal !== undefined) return { childId: undefined, refusal };
      return { childId: this.#launch(tx, job, { author: SERVER_AUTHOR, launchMs, nowMs, evalId }) };
    });
    return value;
  }

  /** @returns the id of the child. It contains the time of the launch, or the next second that is free. */
  #launch(tx: StateTransaction, job: Job, { author, launchMs, nowMs, evalId }: Launch): string {
    const seconds = Math.floor(launchMs / 1_000);
    const id = freeId(tx, job, (attempt) => `${childPrefix(job.id, 'periodic')}${seconds + attempt}`);
    launchChild(tx, job, {
      id,
      author,
      changes: { periodic: undefined },
      evaluation: { id: evalId, triggeredBy: 'periodic-job', nowMs },
      trackedVersions: this.#settings.trackedVersions,
    });
    return id;
  }
}

/** Whether another launch was due since. */
const isDueAgain = ({ periodic }: Job, { dueMs, nowMs }: { readonly dueMs: number; readonly nowMs: number }): boolean =>
  periodic !== undefined && (nextLaunch(periodic, dueMs) ?? Infinity) <= nowMs;

function assertLaunchable(reader: StateReader, key: JobKey): Job {
  const job = readJob(reader, key);
  if (job === undefined) throw regionError('JOB_NOT_FOUND');
  if (job.periodic === undefined) throw regionError('JOB_REQUEST_INVALID', "can't force launch non-periodic job");
  if (!job.stop && job.periodic.enabled && isScheduled(job)) return job;
  const name = goQuote(job.id);
  throw regionError(
    'JOB_REQUEST_INVALID',
    `force launch for job ${name} failed: can't force run non-tracked job ${name} (${job.namespace})`,
  );
}
