import type { Allocation, Deployment, Evaluation, Job, JobKey, Node } from '@steppe/domain';

/** All objects that garbage collection considers, as of one index. */
export interface CoreState {
  evaluations(): Iterable<Evaluation>;
  allocations(): Iterable<Allocation>;
  jobs(): Iterable<Job>;
  nodes(): Iterable<Node>;
  deployments(): Iterable<Deployment>;
  /** Whether a version of the job has a tag. Such a job is not collected. */
  hasTag(job: JobKey): boolean;
  /** Whether the job has claimed sticky volumes. Such a job is not collected. */
  hasClaims(job: JobKey): boolean;
  lookup(): CoreLookup;
}

/** Finds related objects of a {@link CoreState} without reading whole tables. */
export interface CoreLookup {
  job(key: JobKey): Job | undefined;
  allocation(id: string): Allocation | undefined;
  evaluationsOfJob(key: JobKey): Iterable<Evaluation>;
  allocationsOfJob(key: JobKey): Iterable<Allocation>;
  allocationsOfEvaluation(id: string): Iterable<Allocation>;
  allocationsOfNode(id: string): Iterable<Allocation>;
  deploymentsOfJob(key: JobKey): Iterable<Deployment>;
}
