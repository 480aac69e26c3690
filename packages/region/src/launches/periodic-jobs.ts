import { newEvaluation, type Job, type JobKey, type NewEvaluation } from '@steppe/domain';
import { nextLaunch } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import { EVALUATIONS, type Indexed, type StateReader, type StateStore, type StateTransaction } from '@steppe/state';
import { jobKey, PERIODIC_LAUNCHES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { requireReleased } from '../import/job-holds.js';
import { withReview, type WithAdmissions } from '../jobs/admission/job-admissions.js';
import { objectionsOf, requireAdmitted, type Review } from '../jobs/admission/verdict.js';
import type { JobSettings } from '../jobs/job-settings.js';
import { rejectionReason, SERVER_AUTHOR, type JobAuthor } from '../jobs/store-job.js';
import { evaluationsOfJob, readJob } from '../scheduling/job-rows.js';
import { childPrefix, hasActiveChild } from './job-children.js';
import { dueTime, isScheduled } from './launch-times.js';
import { childOf, freeId, launchChild } from './launch-child.js';
import { beginPeriod, positionAt } from './schedule-position.js';

export interface PeriodicJobsDeps extends WithAdmissions {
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
  /** Why the job's namespace, its node pool or an admission rule does not allow the launch. */
  readonly refusal?: string;
}

/** A launch delayed by more than this also covers all launches that were due since. */
const MAX_LATE_MS = 5_000;
/** How long a launch stays due while an admission rule fails, so that a short outage does not cost the launch. */
const ADMISSION_RETRY_MS = 60_000;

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
   * @throws JOB_NOT_FOUND, JOB_HELD, JOB_REQUEST_INVALID, JOB_INVALID, JOB_REGISTRATION_REJECTED, JOB_ADMISSION_*, and what
   * a transaction throws
   */
  async force(key: JobKey, author: JobAuthor = SERVER_AUTHOR): Promise<LaunchWrite> {
    const evaluation = this.#newEvaluation();
    const { nowMs } = evaluation;
    const { trackedVersions } = this.#settings;
    const { index } = await this.#transact(author, (tx, review) => {
      const child = periodicChild(tx, assertLaunchable(tx, key), nowMs, nowMs);
      launchChild(tx, requireAdmitted(review(tx, child, 'launch')).job, { author, evaluation, trackedVersions });
    });
    return { evalId: evaluation.id, evalCreateIndex: index, index };
  }

  /**
   * Launches a job if it is due. Idempotent, because the stored time of the last launch decides.
   * @param leaderSinceMs - a job that was due earlier has missed its time, and is launched once for all missed times
   * @returns `undefined` if the job is not due
   * @throws JOB_ADMISSION_FAILED if the launch should be tried again, and what a transaction throws
   */
  async launchDue({ namespace, id }: JobKey, leaderSinceMs: number): Promise<DueLaunch | undefined> {
    const evaluation = this.#newEvaluation();
    const { nowMs } = evaluation;
    const { trackedVersions } = this.#settings;
    const { value } = await this.#transact(SERVER_AUTHOR, (tx, review): DueLaunch | undefined => {
      const row = tx.get(PERIODIC_LAUNCHES, jobKey({ namespace, id }));
      if (row === undefined) return undefined;
      const position = positionAt(row, nowMs);
      if (position !== row) tx.put(PERIODIC_LAUNCHES, { namespace, id, ...position });
      const dueMs = dueTime(tx, row, position);
      const job = readJob(tx, { namespace, id });
      if (job === undefined || dueMs === undefined || dueMs > nowMs) return undefined;
      const areSeveral = isDueAgain(job, { dueMs, nowMs });
      const isMissed = dueMs < leaderSinceMs || (nowMs - dueMs > MAX_LATE_MS && areSeveral);
      const launchMs = isMissed ? nowMs : dueMs;
      const made = { ...position, launchMs: dueMs };
      // One launch for several times is none of them, should the clock turn out to be ahead.
      const next = isMissed ? beginPeriod(areSeveral ? position : made, nowMs) : made;
      tx.put(PERIODIC_LAUNCHES, { namespace, id, ...next });
      if (job.periodic?.prohibitOverlap === true && hasActiveChild(tx, job)) return { childId: undefined };
      const refusal = rejectionReason(tx, job);
      if (refusal !== undefined) return { childId: undefined, refusal };
      const verdict = review(tx, periodicChild(tx, job, launchMs, nowMs), 'launch');
      const mayRetry = verdict.refusals.length === 0 && nowMs - Math.max(dueMs, leaderSinceMs) < ADMISSION_RETRY_MS;
      const objection = objectionsOf(verdict).join('; ');
      if (objection === '') {
        launchChild(tx, verdict.job, { author: SERVER_AUTHOR, evaluation, trackedVersions });
        return { childId: verdict.job.id };
      }
      if (mayRetry) throw regionError('JOB_ADMISSION_FAILED', objection);
      putRefusedLaunch(tx, job, evaluation, objection);
      return { childId: undefined, refusal: objection };
    });
    return value;
  }

  #transact<T>(author: JobAuthor, work: (tx: StateTransaction, review: Review) => T): Promise<Indexed<T>> {
    return withReview(this.#deps, author, (review) => this.#deps.state.transact((tx) => work(tx, review)));
  }

  #newEvaluation(): NewEvaluation {
    const { clock, random } = this.#deps;
    return { id: random.uuid(), triggeredBy: 'periodic-job', nowMs: clock.now() };
  }
}

/** The child of a launch. Its id contains the time of the launch, or the next second that is free. */
function periodicChild(reader: StateReader, job: Job, launchMs: number, nowMs: number): Job {
  const seconds = Math.floor(launchMs / 1_000);
  const id = freeId(reader, job, (attempt) => `${childPrefix(job.id, 'periodic')}${seconds + attempt}`);
  return childOf(job, { id, submitTimeMs: nowMs, periodic: undefined });
}

/** Whether another launch was due since. */
const isDueAgain = ({ periodic }: Job, { dueMs, nowMs }: { readonly dueMs: number; readonly nowMs: number }): boolean =>
  periodic !== undefined && (nextLaunch(periodic, dueMs) ?? Infinity) <= nowMs;

function assertLaunchable(reader: StateReader, key: JobKey): Job {
  const job = readJob(reader, key);
  if (job === undefined) throw regionError('JOB_NOT_FOUND');
  if (job.periodic === undefined) throw regionError('JOB_REQUEST_INVALID', "can't force launch non-periodic job");
  requireReleased(reader, key);
  if (!job.stop && job.periodic.enabled && isScheduled(job)) return job;
  const name = goQuote(job.id);
  throw regionError(
    'JOB_REQUEST_INVALID',
    `force launch for job ${name} failed: can't force run non-tracked job ${name} (${job.namespace})`,
  );
}

/**
 * Records a refused launch as a failed evaluation of the periodic job, where the job's owner can read it. It replaces
 * the record of the previous refusal, so that a frequent schedule does not fill the state.
 */
function putRefusedLaunch(tx: StateTransaction, parent: Job, details: NewEvaluation, reason: string): void {
  for (const { id, triggeredBy, status } of Array.from(evaluationsOfJob(tx, parent))) {
    if (triggeredBy === details.triggeredBy && status === 'failed') tx.delete(EVALUATIONS, id);
  }
  const statusDescription = `launch refused: ${reason}`;
  tx.put(EVALUATIONS, { ...newEvaluation(parent, details), status: 'failed', statusDescription });
}
