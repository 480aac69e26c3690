import {
  newEvaluation,
  type Allocation,
  type Evaluation,
  type Job,
  type JobKey,
  type JobSubmission,
  type NewEvaluation,
  type ScalingEvent,
  type VersionTag,
} from '@steppe/domain';
import {
  DEFAULT_NAMESPACE,
  isLaunchedOnly,
  isTerminalAllocation,
  limitProblems,
  priorityProblem,
  problemText,
  scalingProblem,
  warningText,
  withTransition,
  type DesiredTransition,
} from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import type { StateReader, StateStore, StateTransaction } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { goQuote, isSteppeError } from '@steppe/values';
import { acceptRelease, isTrueRevert, requireVersion, type HandedRelease } from '../apps/handed-release.js';
import { stoppedJobWarnings } from '../apps/record-write.js';
import { requireSameValues } from '../apps/reverted-values.js';
import { recordPurge } from '../apps/stop-cron-jobs.js';
import { domainWarnings } from '../domains/domain-admission.js';
import { tagWarnings } from '../domains/tag-warnings.js';
import { regionError } from '../errors.js';
import { holdWarnings, requireReleased } from '../import/job-holds.js';
import { writeInBatches } from '../scheduling/write-in-batches.js';
import { allocationsOfJob, readJob } from '../scheduling/job-rows.js';
import { putDesiredAllocations, putEvaluations } from '../scheduling/region-writes.js';
import { putScalingEvent } from '../scheduling/scaling-events.js';
import { withReview, type WithAdmissions } from './admission/job-admissions.js';
import { reviewSubmission } from './admission/review-submission.js';
import { admitAll, requireAdmitted, type Review } from './admission/verdict.js';
import { admitJob, admitSubmittedJob } from './admit-job.js';
import type { JobSettings } from './job-settings.js';
import { withPreserved, type PreservedParts } from './preserved-parts.js';
import { isLargeJob, purgeJob, purgeJobParts } from './purge-job.js';
import { putJob, putSubmission, sourceOf, stopJob, type PutJobOptions } from './put-job.js';
import { scaleProblem } from './scale-problem.js';
import { markStable } from './stable-versions.js';
import { readNamespace, requireRegistration, type JobAuthor } from './store-job.js';
import { putTag, removeTag, type TagOptions } from './version-tags.js';

export interface JobRegistryDeps extends WithAdmissions {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

export interface RegisterOptions extends PreservedParts, JobAuthor {
  /** Writes only if the job has this index; 0 requires that the job does not exist. */
  readonly enforceIndex: number | undefined;
  /** Evaluation priority; 0 uses the job's. */
  readonly evalPriority: number;
  /** The source that the job was submitted as. */
  readonly submission?: JobSubmission | undefined;
  /** Warnings about the request, returned after those about the job. */
  readonly warnings?: readonly string[];
  /** Set by the route for the releases of apps. */
  readonly release?: HandedRelease;
}

export interface DeregisterOptions {
  /** Deletes the job instead of stopping it. */
  readonly purge: boolean;
  /** Evaluation priority; 0 uses the job's. */
  readonly evalPriority: number;
  /** Kills tasks immediately, ignoring their shutdown delay. */
  readonly noShutdownDelay: boolean;
}

interface ScaleRequest extends JobAuthor {
  readonly group: string;
  /** `undefined` leaves the count unchanged. */
  readonly count: number | undefined;
  /** Details recorded in the group's scaling event. */
  readonly event: Pick<ScalingEvent, 'error' | 'message' | 'meta'>;
  /** Writes only if the job has this index; `undefined` accepts any. */
  readonly enforceIndex: number | undefined;
}

export interface RevertOptions extends JobAuthor {
  readonly version: number;
  /** The current version that the job must have. */
  readonly enforcePriorVersion?: number | undefined;
  /** Whether the revert may change an app's stored values. */
  readonly revertsValues?: boolean;
}

/** Result of a write: the evaluation, if there is one, and the job's index. */
export interface JobWrite {
  /** Empty if there is no evaluation. */
  readonly evalId: string;
  readonly evalCreateIndex: number;
  readonly jobModifyIndex: number;
  /** Index of the write. */
  readonly index: number;
  /** Warnings for the caller; empty if there are none. */
  readonly warnings: string;
}

/** Nomad: the service scheduler stops allocations of every job type. */
const STOPPING_TYPE = 'service';
const UNSET_PRIORITY = 50;

/** Writes jobs, each in one transaction with the evaluation that applies the change. */
export class JobRegistry {
  readonly #settings: JobSettings;
  readonly #deps: JobRegistryDeps;

  constructor(settings: JobSettings, deps: JobRegistryDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  /**
   * Adds or changes a job. An unchanged job is evaluated again, and keeps its version unless it is stalled.
   * @throws JOB_INVALID, JOB_INDEX_ENFORCED, JOB_REGISTRATION_REJECTED, JOB_ADMISSION_*, and what a transaction throws
   */
  async register(given: Job, options: RegisterOptions): Promise<JobWrite> {
    const { evalPriority, enforceIndex, submission, release } = options;
    this.#requirePriority(given, evalPriority);
    assertScalable(given);
    const sourceWarnings = this.#sourceWarnings(submission);
    return this.#writeReviewed(options, (tx, stamp, review) => {
      requireRegistration(tx, options);
      const { job: admitted, warnings } = admitSubmittedJob(tx, given, this.#settings);
      const existing = readJob(tx, admitted);
      requireIndex(existing, enforceIndex);
      const preserved = withPreserved(admitted, existing, options);
      const earlier = release?.revertOf === undefined ? undefined : requireVersion(tx, admitted, release.revertOf);
      if (existing !== undefined && earlier !== undefined && release?.revertsValues !== true)
        requireSameValues(existing, preserved, earlier.version);
      const operation = isTrueRevert(preserved, earlier, existing) ? 'revert' : 'register';
      const { job, warnings: ofRules } = requireAdmitted(reviewSubmission(review, tx, preserved, operation));
      if (release !== undefined) acceptRelease(tx, job, release, options);
      const source = submission === undefined ? sourceOf(tx, earlier ?? existing) : undefined;
      const jobModifyIndex = this.#put(tx, job, existing, {
        release,
        author: options,
        nowMs: stamp.nowMs,
        source,
        retries: true,
      });
      if (submission !== undefined && sourceWarnings.length === 0) putSubmission(tx, job, submission);
      const priority = evalPriority || job.priority;
      return {
        jobModifyIndex,
        evaluation: evaluationOf({ ...job, priority, jobModifyIndex }, stamp.of('job-register')),
        warnings: [...warnings, ...ofRules, ...(options.warnings ?? []), ...sourceWarnings, ...idleWarnings(tx, job)],
      };
    });
  }

  /** Stops or purges a job; does nothing if the job does not exist. @throws what a transaction throws */
  async deregister(key: JobKey, options: DeregisterOptions): Promise<JobWrite> {
    const { purge, evalPriority, noShutdownDelay } = options;
    this.#requirePriority(key, evalPriority);
    // Nomad: has no effect on a purge.
    if (noShutdownDelay && !purge && readJob(this.#deps.state.snapshot(), key) !== undefined) {
      await this.#setDesiredTransition(key, { noShutdownDelay: true }, (each) => !isTerminalAllocation(each));
    }
    const { state, clock } = this.#deps;
    try {
      if (!purge || !isLargeJob(state.snapshot(), key)) return await this.#stopOrPurge(key, options);
    } catch (error) {
      if (!purge || !isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE')) throw error;
    }
    // The job is stopped first, so that no scheduler replaces the allocations that are deleted before it.
    await this.#stopOrPurge(key, { ...options, purge: false });
    await purgeJobParts(state, key, clock.now());
    return this.#stopOrPurge(key, options);
  }

  #stopOrPurge(key: JobKey, { purge, evalPriority }: DeregisterOptions): Promise<JobWrite> {
    return this.#write((tx, stamp) => {
      const job = readJob(tx, key);
      if (job === undefined) return { jobModifyIndex: 0, evaluation: undefined };
      const { trackedVersions } = this.#settings;
      const jobModifyIndex = purge ? tx.index : stopJob(tx, job, { nowMs: stamp.nowMs, trackedVersions });
      if (purge) recordPurge(tx, job, { nowMs: stamp.nowMs, trackedVersions });
      if (purge) purgeJob(tx, job, stamp.nowMs);
      const priority = evalPriority || job.priority || UNSET_PRIORITY;
      const evaluated = { ...job, type: STOPPING_TYPE, priority, jobModifyIndex };
      return { jobModifyIndex, evaluation: evaluationOf(evaluated, stamp.of('job-deregister')) };
    });
  }

  /**
   * Creates a new evaluation for a job. Admission rules can refuse that of a dead job, which may then run again.
   * @param forceReschedule - replaces failed allocations now, regardless of the reschedule policy
   * @throws JOB_NOT_FOUND, JOB_ONLY_LAUNCHED, JOB_HELD, JOB_INVALID, JOB_ADMISSION_*, and what a transaction throws
   */
  async evaluate(
    key: JobKey,
    { forceReschedule, ...author }: { readonly forceReschedule: boolean } & Pick<JobAuthor, 'caller' | 'callerSignal'>,
  ): Promise<JobWrite> {
    const existing = requireJob(this.#deps.state.snapshot(), key);
    if (isLaunchedOnly(existing)) {
      throw regionError('JOB_ONLY_LAUNCHED', existing.periodic === undefined ? 'parameterized' : 'periodic');
    }
    requireReleased(this.#deps.state.snapshot(), key);
    const admit = (reader: StateReader, review: Review): Job => {
      const job = requireJob(reader, key);
      if (!job.stop) requireLimits(reader, job);
      if (job.status === 'dead' && !job.stop) requireAdmitted(review(reader, job, 'register'));
      return job;
    };
    if (forceReschedule) {
      // A refusal must leave no marks, on which a later evaluation would act.
      await withReview(this.#deps, author, (review) => admit(this.#deps.state.snapshot(), review));
      await this.#setDesiredTransition(key, { forceReschedule: true }, ({ clientStatus }) => clientStatus === 'failed');
    }
    return this.#writeReviewed(author, (tx, stamp, review) => {
      const job = admit(tx, review);
      return { jobModifyIndex: job.jobModifyIndex, evaluation: newEvaluation(job, stamp.of('job-register')) };
    });
  }

  /**
   * Changes the count of a group, or only records a scaling event if there is no new count.
   * @throws JOB_NOT_FOUND, JOB_REQUEST_INVALID, and as `register`
   */
  scale(key: JobKey, options: ScaleRequest): Promise<JobWrite> {
    const { group: name, count, event: details } = options;
    return this.#writeReviewed(options, (tx, stamp, review) => {
      requireRegistration(tx, options);
      const existing = requireJob(tx, key);
      requireIndex(existing, options.enforceIndex);
      const scaled = existing.taskGroups.find((group) => group.name === name);
      if (scaled === undefined) {
        throw regionError(
          'JOB_REQUEST_INVALID',
          `task group ${goQuote(name)} specified for scaling does not exist in job`,
        );
      }
      const event = { ...details, count, previousCount: scaled.count ?? 1, timeMs: stamp.nowMs };
      if (count === undefined) {
        putScalingEvent(tx, existing, name, { ...event, evalId: undefined });
        return { jobModifyIndex: existing.jobModifyIndex, evaluation: undefined };
      }
      const problem = scaleProblem(tx, existing, scaled, count);
      if (problem !== undefined) throw regionError('JOB_REQUEST_INVALID', problem);
      const taskGroups = existing.taskGroups.map((group) => (group === scaled ? { ...group, count } : group));
      const { job: valid } = admitJob(tx, { ...existing, taskGroups }, this.#settings);
      // Like stopping, scaling in starts nothing, so it needs neither admission nor permission for the job's volumes.
      const isGrowing = count > event.previousCount;
      const { job, warnings } = requireAdmitted((isGrowing ? review : admitAll)(tx, valid, 'scale'));
      const author = isGrowing ? options : { isManagement: options.isManagement };
      const source = sourceOf(tx, existing);
      const jobModifyIndex = this.#put(tx, job, existing, { author, nowMs: stamp.nowMs, source });
      const evaluation = evaluationOf({ ...job, jobModifyIndex }, stamp.of('job-scaling'));
      const admittedCount = job.taskGroups.find((group) => group.name === name)?.count ?? 0;
      putScalingEvent(tx, existing, name, { ...event, count: admittedCount, evalId: evaluation?.id });
      return { jobModifyIndex, evaluation, warnings: [...warnings, ...holdWarnings(tx, job)] };
    });
  }

  /**
   * Registers an older version of a job again.
   * @throws JOB_NOT_FOUND, JOB_VERSION_UNKNOWN, JOB_INVALID, and as `register`
   */
  revert(key: JobKey, options: RevertOptions): Promise<JobWrite> {
    const { version, enforcePriorVersion } = options;
    return this.#writeReviewed(options, (tx, stamp, review) => {
      requireRegistration(tx, options);
      const existing = requireJob(tx, key);
      if (enforcePriorVersion !== undefined && enforcePriorVersion !== existing.version) {
        throw regionError(
          'JOB_REVERT_REFUSED',
          `Current job has version ${existing.version}; enforcing version ${enforcePriorVersion}`,
        );
      }
      if (version === existing.version) throw regionError('JOB_REVERT_REFUSED', "can't revert to current version");
      const earlier = requireVersion(tx, existing, version);
      if (options.revertsValues !== true) requireSameValues(existing, earlier, version);
      const { job: valid } = admitJob(tx, { ...earlier, stop: false }, this.#settings);
      const { job, warnings } = requireAdmitted(review(tx, valid, 'revert'));
      const source = sourceOf(tx, earlier);
      const jobModifyIndex = this.#put(tx, job, existing, {
        revertOf: version,
        author: options,
        nowMs: stamp.nowMs,
        source,
        retries: true,
      });
      const evaluation = evaluationOf({ ...job, jobModifyIndex }, stamp.of('job-register'));
      return { jobModifyIndex, evaluation, warnings: [...warnings, ...idleWarnings(tx, job)] };
    });
  }

  /**
   * Sets the stability of a version without creating a new one. Failed deployments revert to the newest stable version.
   * @throws JOB_VERSION_UNKNOWN, and what a transaction throws
   */
  async setStable(
    key: JobKey,
    mark: { readonly version: number; readonly isStable: boolean } & Pick<JobAuthor, 'authorize'>,
  ): Promise<{ readonly index: number }> {
    const { index } = await this.#deps.state.transact((tx) => markStable(tx, key, mark));
    return { index };
  }

  /**
   * Tags a version, or updates the description of its tag.
   * @throws JOB_NOT_FOUND, JOB_TAG_REFUSED, JOB_TAG_UNKNOWN, and what a transaction throws
   */
  async tagVersion(key: JobKey, options: TagOptions): Promise<{ readonly tag: VersionTag; readonly index: number }> {
    const { state, clock } = this.#deps;
    const nowMs = clock.now();
    const { index, value: tag } = await state.transact((tx) => putTag(tx, key, options, nowMs));
    return { tag, index };
  }

  /** Removes a tag from the version that has it. @throws JOB_TAG_UNKNOWN, and what a transaction throws */
  async untagVersion(key: JobKey, name: string): Promise<{ readonly index: number }> {
    const { index } = await this.#deps.state.transact((tx) => removeTag(tx, key, name));
    return { index };
  }

  /** Sets a desired transition on a job's allocations, in as many writes as the engine needs. */
  async #setDesiredTransition(
    key: JobKey,
    transition: Partial<DesiredTransition>,
    matches: (allocation: Allocation) => boolean,
  ): Promise<void> {
    const { state } = this.#deps;
    const matching = [...allocationsOfJob(state.snapshot(), key)].filter(matches);
    await writeInBatches(matching, async (batch, options) => {
      const { index } = await state.transact((tx) => {
        const current = batch.map(({ id }) => tx.get(ALLOCATIONS, id)).filter((each) => each !== undefined);
        putDesiredAllocations(
          tx,
          current.filter(matches).map((each) => withTransition(each, transition)),
        );
      }, options);
      return index;
    });
  }

  #writeReviewed(
    author: Pick<JobAuthor, 'caller' | 'callerSignal'>,
    work: (tx: StateTransaction, stamp: Stamp, review: Review) => JobChange,
  ): Promise<JobWrite> {
    return withReview(this.#deps, author, (review) => this.#write((tx, stamp) => work(tx, stamp, review)));
  }

  async #write(work: (tx: StateTransaction, stamp: Stamp) => JobChange): Promise<JobWrite> {
    const { state, clock, random } = this.#deps;
    const id = random.uuid();
    const nowMs = clock.now();
    const stamp: Stamp = { nowMs, of: (triggeredBy) => ({ id, triggeredBy, nowMs }) };
    const { index, value } = await state.transact((tx) => {
      const { evaluation, jobModifyIndex, warnings = [] } = work(tx, stamp);
      if (evaluation !== undefined) putEvaluations(tx, [evaluation]);
      // With etcd, the index of a write is only known once it is committed.
      return {
        hasEval: evaluation !== undefined,
        warnings: warningText(warnings),
        jobModifyIndex: jobModifyIndex === tx.index ? undefined : jobModifyIndex,
      };
    });
    const { hasEval, warnings, jobModifyIndex = index } = value;
    return { evalId: hasEval ? id : '', evalCreateIndex: hasEval ? index : 0, jobModifyIndex, index, warnings };
  }

  #put(
    tx: StateTransaction,
    job: Job,
    existing: Job | undefined,
    options: Omit<PutJobOptions, 'trackedVersions'>,
  ): number {
    return putJob(tx, job, existing, { ...options, trackedVersions: this.#settings.trackedVersions });
  }

  /** Nomad: a job whose source is too large is registered without it. */
  #sourceWarnings(submission: JobSubmission | undefined): readonly string[] {
    const { maxSourceBytes } = this.#settings;
    const size = Buffer.byteLength(submission?.source ?? '') + Buffer.byteLength(submission?.variables ?? '');
    if (size <= maxSourceBytes) return [];
    return [
      `job source size of ${formatSize(size)} exceeds maximum of ${formatSize(maxSourceBytes)} and will be discarded`,
    ];
  }

  #requirePriority(job: JobKey, priority: number): void {
    const { maxPriority } = this.#settings;
    const namespace = readNamespace(this.#deps.state.snapshot(), job.namespace || DEFAULT_NAMESPACE);
    const problem =
      priority >= 0 && priority <= maxPriority
        ? namespace && priorityProblem('evaluation', priority, namespace)
        : `Eval priority must be between 1 and ${maxPriority} inclusively`;
    if (problem !== undefined) throw regionError('JOB_REQUEST_INVALID', problem);
  }
}

/** Effect of a write on a job. */
interface JobChange {
  readonly jobModifyIndex: number;
  readonly evaluation: Evaluation | undefined;
  readonly warnings?: readonly string[];
}

/** Why a job that was just stored does not run. */
const idleWarnings = (reader: StateReader, job: Job): readonly string[] =>
  holdWarnings(reader, job).concat(
    stoppedJobWarnings(reader, job),
    domainWarnings(reader, job),
    tagWarnings(reader, job),
  );

/** Creates the evaluation of a changed job; `undefined` for periodic and parameterized jobs. */
const evaluationOf = (job: Job, details: NewEvaluation): Evaluation | undefined =>
  isLaunchedOnly(job) ? undefined : newEvaluation(job, details);

/** @throws JOB_REQUEST_INVALID for a system job with a scaling block */
function assertScalable(job: Job): void {
  const problem = scalingProblem(job);
  if (problem !== undefined) throw regionError('JOB_REQUEST_INVALID', problem);
}

/** A size in readable units: `1.2 MB`. */
const formatSize = (bytes: number): string =>
  bytes < 1_000
    ? `${bytes} B`
    : bytes < 1_000_000
      ? `${(bytes / 1e3).toFixed(1)} kB`
      : `${(bytes / 1e6).toFixed(1)} MB`;

interface Stamp {
  /** Unix milliseconds. */
  readonly nowMs: number;
  of(triggeredBy: NewEvaluation['triggeredBy']): NewEvaluation;
}

function requireJob(reader: StateReader, key: JobKey): Job {
  const job = readJob(reader, key);
  if (job === undefined) throw regionError('JOB_NOT_FOUND');
  return job;
}

/** @throws JOB_INVALID for a job that is older than the limits of its namespace, and exceeds them */
function requireLimits(reader: StateReader, job: Job): void {
  const namespace = readNamespace(reader, job.namespace);
  const problems = namespace === undefined ? [] : limitProblems(job, namespace);
  if (problems.length > 0) throw regionError('JOB_INVALID', problemText(problems));
}

function requireIndex(existing: Job | undefined, enforced: number | undefined): void {
  if (enforced === undefined || enforced === (existing?.jobModifyIndex ?? 0)) return;
  const conflict =
    existing === undefined
      ? 'job does not exist'
      : enforced === 0
        ? 'job already exists'
        : `job exists with conflicting job modify index: ${existing.jobModifyIndex}`;
  throw regionError('JOB_INDEX_ENFORCED', enforced, conflict);
}
