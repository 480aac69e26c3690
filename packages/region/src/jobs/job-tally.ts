import type { Allocation, Evaluation, Job } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { allocationsOfJob, evaluationsOfJob } from '../scheduling/job-rows.js';

/** Identifies a job, and tells it from an earlier one with the same name. */
export type TalliedJob = Pick<Job, 'namespace' | 'id' | 'createIndex'>;

/** Number of allocations of a group with one client status. */
interface AllocationCount {
  readonly taskGroup: string;
  readonly clientStatus: string;
  count: number;
}

/** What a job's summary needs from its allocations and evaluations. It can be updated one row at a time. */
export class JobTally {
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
