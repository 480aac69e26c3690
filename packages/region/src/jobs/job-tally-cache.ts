import type { Allocation, Evaluation, Job } from '@steppe/domain';
import type { Phase, Startable } from '@steppe/runtime';
import { EVALUATIONS, JOBS, type Commit, type StateReader, type StateSnapshot, type StateStore } from '@steppe/state';
import { ALLOCATIONS, jobKey } from '@steppe/state/internal';
import { allocationsOfJob, evaluationsOfJob } from '../scheduling/job-rows.js';

/** Identifies a job, and tells it from an earlier one with the same name. */
type TalliedJob = Pick<Job, 'namespace' | 'id' | 'createIndex'>;

/** Number of allocations of a group with one client status. */
interface AllocationCount {
  readonly taskGroup: string;
  readonly clientStatus: string;
  count: number;
}

/** What a job's summary needs from its allocations and evaluations. It can be updated one row at a time. */
class JobTally {
  readonly jobCreateIndex: number;
  /** The earliest index at which it is known to be correct. */
  validFrom: number;
  /** By status and group. */
  readonly #allocations = new Map<string, AllocationCount>();
  #newest: Evaluation | undefined;

  /** Reads all allocations and evaluations of the job. */
  constructor(reader: StateReader, job: TalliedJob) {
    this.jobCreateIndex = job.createIndex;
    this.validFrom = reader.index;
    for (const allocation of allocationsOfJob(reader, job)) this.countAllocation(allocation, 1);
    for (const evaluation of evaluationsOfJob(reader, job)) this.addEvaluation(evaluation);
  }

  /** Only counts above 0. */
  get allocations(): Iterable<Readonly<AllocationCount>> {
    return this.#allocations.values();
  }

  /** The evaluation with the latest count of queued allocations. */
  get newest(): Evaluation | undefined {
    return this.#newest;
  }

  countAllocation({ taskGroup, clientStatus }: Allocation, change: 1 | -1): void {
    const key = `${clientStatus} ${taskGroup}`;
    const known = this.#allocations.get(key);
    if (known === undefined) this.#allocations.set(key, { taskGroup, clientStatus, count: change });
    else if ((known.count += change) === 0) this.#allocations.delete(key);
  }

  /**
   * Ignores evaluations of an earlier job with the same name, and canceled ones: they keep the count from when they
   * were blocked, and are written together with the evaluation that placed their allocations.
   * @returns whether the evaluation is now the newest
   */
  addEvaluation(evaluation: Evaluation): boolean {
    const { createIndex, queuedAllocations, status } = evaluation;
    if (createIndex < this.jobCreateIndex || status === 'canceled') return false;
    if (!isNewer(evaluation, this.#newest) || Object.keys(queuedAllocations).length === 0) return false;
    this.#newest = evaluation;
    return true;
  }
}

/** The ID breaks ties, so that the result does not depend on the order in which rows are added. */
const isNewer = ({ id, modifyIndex }: Evaluation, other: Evaluation | undefined): boolean =>
  other === undefined || modifyIndex > other.modifyIndex || (modifyIndex === other.modifyIndex && id < other.id);

/** The cached tallies that may serve each snapshot, so that readers need nothing but their snapshot. */
const talliesOf = new WeakMap<StateReader, Tallies>();

/**
 * Tallies a job, without reading its rows if a {@link JobTallyCache} follows the reader's store. Use the result at
 * once: the next commit may change it.
 */
export const tallyOf = (reader: StateReader, job: TalliedJob): JobTally =>
  talliesOf.get(reader)?.at(reader.index, job) ?? new JobTally(reader, job);

/** Keeps the tallies of jobs whose summary has been read, and applies each commit to them. */
export class JobTallyCache implements Startable {
  readonly name = 'job-tally-cache';
  readonly phase: Phase = 'work';
  readonly #state: StateStore;
  #unlisten: (() => void) | undefined;

  constructor({ state }: { readonly state: StateStore }) {
    this.#state = state;
  }

  async start(): Promise<void> {
    let tallies = new Tallies(this.#state.snapshot());
    this.#unlisten = this.#state.onDidCommit((commit) => {
      if (commit === undefined) tallies = new Tallies(this.#state.snapshot());
      else tallies.apply(commit, this.#state.snapshot());
    });
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
  }
}

/** Tallies of the newest snapshot in an unbroken sequence of commits. */
class Tallies {
  readonly #byJob = new Map<string, JobTally>();
  #snapshot: StateSnapshot;

  constructor(snapshot: StateSnapshot) {
    this.#snapshot = snapshot;
    talliesOf.set(snapshot, this);
  }

  /** The tally of a job, unless it may have changed since `index`. */
  at(index: number, job: TalliedJob): JobTally | undefined {
    const key = jobKey(job);
    let tally = this.#byJob.get(key);
    if (tally?.jobCreateIndex !== job.createIndex) {
      if (this.#snapshot.get(JOBS, key)?.createIndex !== job.createIndex) return undefined;
      // Also for readers of an older snapshot: in a busy region, every long list reads one.
      tally = new JobTally(this.#snapshot, job);
      this.#byJob.set(key, tally);
    }
    return tally.validFrom <= index ? tally : undefined;
  }

  apply({ mutations }: Commit, after: StateSnapshot): void {
    const before = this.#snapshot;
    this.#snapshot = after;
    talliesOf.set(after, this);
    if (this.#byJob.size === 0) return;
    const replaced: (Evaluation | undefined)[] = [];
    for (const { op, table, key } of mutations) {
      if (table === ALLOCATIONS.name) {
        this.#count(before.get(ALLOCATIONS, key), -1);
        this.#count(after.get(ALLOCATIONS, key), 1);
      } else if (table === EVALUATIONS.name) {
        replaced.push(before.get(EVALUATIONS, key));
        this.#add(after.get(EVALUATIONS, key));
      } else if (table === JOBS.name && op === 'delete') {
        this.#byJob.delete(key);
      }
    }
    // Last, because a commit that cancels the newest evaluation usually writes its successor as well.
    for (const evaluation of replaced) this.#remove(evaluation);
  }

  #count(allocation: Allocation | undefined, change: 1 | -1): void {
    const tally = allocation && this.#byJob.get(jobKeyOf(allocation));
    if (allocation === undefined || tally === undefined) return;
    tally.countAllocation(allocation, change);
    tally.validFrom = this.#snapshot.index;
  }

  #add(evaluation: Evaluation | undefined): void {
    if (evaluation === undefined) return;
    const tally = this.#byJob.get(jobKeyOf(evaluation));
    if (tally?.addEvaluation(evaluation) === true) tally.validFrom = this.#snapshot.index;
  }

  /** A tally does not know its second newest evaluation, so it is counted again when it loses the newest. */
  #remove(evaluation: Evaluation | undefined): void {
    if (evaluation === undefined) return;
    const key = jobKeyOf(evaluation);
    const newest = this.#byJob.get(key)?.newest;
    if (newest?.id === evaluation.id && newest.modifyIndex === evaluation.modifyIndex) this.#byJob.delete(key);
  }
}

const jobKeyOf = ({ namespace, jobId }: Allocation | Evaluation): string => jobKey({ namespace, id: jobId });
