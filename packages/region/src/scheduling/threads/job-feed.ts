import type { Allocation, JobKey } from '@steppe/domain';
import { sleep, type Clock } from '@steppe/runtime';
import { EVALUATIONS, JOB_VERSIONS, type StateReader } from '@steppe/state';
import { jobKey } from '@steppe/state/internal';
import { LRUCache } from '@steppe/values/internal';
import { allocationsOfJob, jobVersion } from '../job-rows.js';
import { SchedulingStateView } from '../scheduling-state-view.js';
import { decisiveDeployments } from './decisive-deployments.js';
import { withoutHistory } from './omitted-fields.js';
import type { JobState, ToThread } from './thread-messages.js';

export interface JobFeedDeps {
  readonly post: (message: ToThread) => void;
  readonly clock: Clock;
}

/** The allocations of one job that a thread has a copy of. */
export interface JobCopy {
  readonly id: number;
  readonly job: JobKey;
  /** The rows that were sent, by id. */
  readonly sent: Map<string, Allocation>;
}

/** Allocations sent at once, which takes a few milliseconds. */
const ROWS_PER_PIECE = 200;
/** Smaller jobs are sent anew with each evaluation. */
const MIN_KEPT = 50;
/** Number of allocations in all copies that are kept between evaluations. */
const MAX_KEPT = 20_000;

/**
 * Sends a thread the rows of the jobs that it evaluates. The thread keeps the allocations of the large jobs that it
 * evaluated last, so that their next evaluation needs only the rows that have changed.
 */
export class JobFeed {
  readonly #deps: JobFeedDeps;
  /** Copies that no evaluation uses, by job. */
  readonly #kept = new LRUCache<string, JobCopy>({
    maxSize: MAX_KEPT,
    sizeCalculation: ({ sent }) => sent.size,
    dispose: (copy, _key, reason) => {
      if (reason === 'evict') this.#forget(copy);
    },
  });
  #lastId = 0;

  constructor(deps: JobFeedDeps) {
    this.#deps = deps;
  }

  /** Returns a copy for one evaluation alone, which must {@link release} it. */
  take(job: JobKey): JobCopy {
    const key = jobKey(job);
    const kept = this.#kept.peek(key);
    this.#kept.delete(key);
    if (kept !== undefined) return kept;
    this.#lastId += 1;
    return { id: this.#lastId, job, sent: new Map() };
  }

  release(copy: JobCopy): void {
    const key = jobKey(copy.job);
    const { size } = copy.sent;
    if (size < MIN_KEPT || size > MAX_KEPT || this.#kept.has(key)) this.#forget(copy);
    else this.#kept.set(key, copy);
  }

  /** Brings a copy up to date, in pieces that each have their own event loop turn. @returns the job's other rows */
  async update(copy: JobCopy, reader: StateReader): Promise<JobState> {
    const { post, clock } = this.#deps;
    const { job, sent } = copy;
    const all = [...allocationsOfJob(reader, job)];
    const changed = all.filter((each) => sent.get(each.id) !== each);
    for (const each of changed) sent.set(each.id, each);
    if (sent.size > all.length) {
      const ids = new Set(all.map(({ id }) => id));
      const deleted = [...sent.keys()].filter((id) => !ids.has(id));
      for (const id of deleted) sent.delete(id);
      post({ kind: 'allocations', copy: copy.id, put: [], deleted });
    }
    for (let at = 0; at < changed.length; at += ROWS_PER_PIECE) {
      if (at > 0) await sleep(clock, 0);
      const put = changed.slice(at, at + ROWS_PER_PIECE).map(withoutHistory);
      post({ kind: 'allocations', copy: copy.id, put, deleted: [] });
    }
    return jobState(copy, all, reader);
  }

  #forget({ id, sent }: JobCopy): void {
    if (sent.size > 0) this.#deps.post({ kind: 'forget', copy: id });
  }
}

function jobState({ id: copy, job: key }: JobCopy, allocations: readonly Allocation[], reader: StateReader): JobState {
  const view = new SchedulingStateView(reader);
  const job = view.job(key.namespace, key.id);
  const stored = [...reader.find(JOB_VERSIONS, 'job', jobKey(key))];
  const followUpIds = new Set(allocations.map(({ followupEvalId }) => followupEvalId));
  return {
    index: reader.index,
    key,
    copy,
    job,
    ingress: view.ingress,
    versions: stored.flatMap(({ modifyIndex }) => jobVersion(reader, key, modifyIndex) ?? []),
    deployments: decisiveDeployments(reader, key, { job, allocations }),
    followUps: [...followUpIds].flatMap((id) => reader.get(EVALUATIONS, id) ?? []),
  };
}
