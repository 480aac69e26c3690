import type { Allocation, Deployment, Evaluation, Job, JobKey, Node } from '@steppe/domain';
import type { TimeSlicer } from '@steppe/runtime';

/** All objects that garbage collection considers, as of one index. */
export interface CoreState {
  evaluations(): Iterable<Evaluation>;
  allocations(): Iterable<Allocation>;
  jobs(): Iterable<Job>;
  nodes(): Iterable<Node>;
  /** Default: none. */
  deployments?(): Iterable<Deployment>;
  /** Whether a version of the job has a tag, for which the job is kept; default: no. */
  hasTag?(job: JobKey): boolean;
  /** Whether the job has claimed sticky volumes, for which it is kept; default: no. */
  hasClaims?(job: JobKey): boolean;
  /** Default: built in each run, from all jobs, evaluations and allocations. */
  lookup?(): CoreLookup;
}

/** Finds related objects of a {@link CoreState} without reading whole tables. */
export interface CoreLookup {
  job(key: JobKey): Job | undefined;
  allocation(id: string): Allocation | undefined;
  evaluationsOfJob(key: JobKey): Iterable<Evaluation>;
  allocationsOfJob(key: JobKey): Iterable<Allocation>;
  allocationsOfEvaluation(id: string): Iterable<Allocation>;
  allocationsOfNode(id: string): Iterable<Allocation>;
  /** Without it, all deployments of a job's current version are kept, and none of earlier versions. */
  deploymentsOfJob?(key: JobKey): Iterable<Deployment>;
}

/** The lookup of a state, or one that is built in slices if it has none. */
export async function lookupOf(state: CoreState, turns: TimeSlicer): Promise<CoreLookup> {
  if (state.lookup !== undefined) return state.lookup();
  const jobs = await groupInTurns(state.jobs(), keyOf, turns);
  const evaluations = await groupInTurns(state.evaluations(), jobKeyOf, turns);
  const byId = await groupInTurns(state.allocations(), ({ id }) => id, turns);
  const byJob = await groupInTurns(state.allocations(), jobKeyOf, turns);
  const byEvaluation = await groupInTurns(state.allocations(), ({ evalId }) => evalId, turns);
  const byNode = await groupInTurns(state.allocations(), ({ nodeId }) => nodeId, turns);
  const deployments = await groupInTurns(state.deployments?.() ?? [], jobKeyOf, turns);
  return {
    deploymentsOfJob: (key) => deployments.get(keyOf(key)) ?? [],
    job: (key) => jobs.get(keyOf(key))?.[0],
    allocation: (id) => byId.get(id)?.[0],
    evaluationsOfJob: (key) => evaluations.get(keyOf(key)) ?? [],
    allocationsOfJob: (key) => byJob.get(keyOf(key)) ?? [],
    allocationsOfEvaluation: (id) => byEvaluation.get(id) ?? [],
    allocationsOfNode: (id) => byNode.get(id) ?? [],
  };
}

const keyOf = ({ namespace, id }: JobKey): string => `${namespace}\0${id}`;

const jobKeyOf = ({ namespace, jobId }: Allocation | Evaluation | Deployment): string =>
  keyOf({ namespace, id: jobId });

async function groupInTurns<T>(
  items: Iterable<T>,
  nameOf: (item: T) => string,
  turns: TimeSlicer,
): Promise<ReadonlyMap<string, readonly T[]>> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    if (turns.isOver) await turns.next();
    const group = groups.get(nameOf(item));
    if (group === undefined) groups.set(nameOf(item), [item]);
    else group.push(item);
  }
  return groups;
}
