import type { Job, JobKey } from '@steppe/domain';
import type { Clock, Random } from '@steppe/runtime';
import {
  JOB_VERSIONS,
  JOBS,
  type JobRow,
  type StateReader,
  type StateStore,
  type StateTransaction,
} from '@steppe/state';
import { dispatchKey, jobKey } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { requireReleased } from '../import/job-holds.js';
import { withReview, type WithAdmissions } from '../jobs/admission/job-admissions.js';
import { requireAdmitted, type Review } from '../jobs/admission/verdict.js';
import type { JobSettings } from '../jobs/job-settings.js';
import { requireRegistration, type JobAuthor } from '../jobs/store-job.js';
import { readJob } from '../scheduling/job-rows.js';
import { dispatchProblem, type DispatchRequest } from './dispatch-request.js';
import { childPrefix } from './job-children.js';
import { childOf, freeId, launchChild } from './launch-child.js';
import type { LaunchWrite } from './periodic-jobs.js';

export interface JobDispatchesDeps extends WithAdmissions {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

export interface DispatchWrite extends LaunchWrite {
  /** Id of the dispatched job. */
  readonly jobId: string;
  readonly jobCreateIndex: number;
}

/** Runs parameterized jobs. Each dispatch is one write. */
export class JobDispatches {
  readonly #settings: Pick<JobSettings, 'maxPriority' | 'trackedVersions'>;
  readonly #deps: JobDispatchesDeps;

  constructor(settings: Pick<JobSettings, 'maxPriority' | 'trackedVersions'>, deps: JobDispatchesDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  /**
   * Registers a copy of a parameterized job. A request that repeats an idempotency token launches nothing, and returns
   * the job of the first request as long as that exists.
   * @throws JOB_REGISTRATION_REJECTED, PARAMETERIZED_JOB_NOT_FOUND, JOB_REQUEST_INVALID, JOB_INVALID, JOB_ADMISSION_*,
   * JOB_HELD, and what a transaction throws
   */
  async dispatch(key: JobKey, request: DispatchRequest, author: JobAuthor): Promise<DispatchWrite> {
    const { state, clock, random } = this.#deps;
    const evalId = random.uuid();
    const suffix = Number.parseInt(random.uuid().slice(0, 8), 16);
    const nowMs = clock.now();
    const write = (tx: StateTransaction, review: Review) => {
      requireRegistration(tx, author);
      const job = readJob(tx, key);
      if (job === undefined) throw regionError('PARAMETERIZED_JOB_NOT_FOUND');
      const problem = dispatchProblem(job, request, this.#settings);
      if (problem !== undefined) throw regionError('JOB_REQUEST_INVALID', problem);
      requireReleased(tx, job);
      const earlier = earlierDispatch(tx, job, request.idempotencyToken);
      // The other request may be committed together with this one.
      if (earlier !== undefined) {
        const { id, createIndex } = earlier;
        return { jobId: id, hasEval: false, createIndex: createIndex === tx.index ? undefined : createIndex };
      }
      const first = `${childPrefix(job.id, 'dispatch')}${request.idPrefix === '' ? '' : `${request.idPrefix}-`}`;
      const jobId = freeId(tx, job, (attempt) => {
        const digits = ((suffix + attempt) % 2 ** 32).toString(16).padStart(8, '0');
        return `${first}${Math.floor(nowMs / 1_000)}-${digits}`;
      });
      const child = childOf(job, { id: jobId, submitTimeMs: nowMs, ...changesBy(request, job) });
      const evaluation = launchChild(tx, requireAdmitted(review(tx, child, 'dispatch')).job, {
        author,
        evaluation: { id: evalId, triggeredBy: 'job-register', nowMs },
        trackedVersions: this.#settings.trackedVersions,
      });
      return { jobId, hasEval: evaluation !== undefined, createIndex: undefined };
    };
    const { index, value } = await withReview(this.#deps, author, (review) =>
      state.transact((tx) => write(tx, review)),
    );
    const { jobId, hasEval, createIndex: jobCreateIndex = index } = value;
    return { jobId, evalId: hasEval ? evalId : '', evalCreateIndex: hasEval ? index : 0, jobCreateIndex, index };
  }
}

const changesBy = (request: DispatchRequest, { meta, priority }: Job): Partial<Job> => ({
  dispatched: true,
  payload: request.payload === '' ? undefined : request.payload,
  priority: request.priority || priority,
  dispatchIdempotencyToken: request.idempotencyToken,
  meta: { ...meta, ...request.meta },
});

/** The job that an earlier request with the same idempotency token dispatched. */
function earlierDispatch(reader: StateReader, { namespace, id }: JobKey, token: string): JobRow | undefined {
  const key = dispatchKey({ namespace, parentId: id, dispatchIdempotencyToken: token });
  if (key === undefined) return undefined;
  for (const version of reader.find(JOB_VERSIONS, 'dispatch', key)) {
    const row = reader.get(JOBS, jobKey(version));
    // The last versions of a deleted job may still be stored.
    if (row !== undefined) return row;
  }
  return undefined;
}
