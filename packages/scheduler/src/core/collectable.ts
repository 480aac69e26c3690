import type { Allocation, Deployment, Evaluation, Job, JobKey, Node } from '@steppe/domain';
import { isActiveDeployment, isClientTerminal, isTerminalAllocation, isTerminalEvaluation } from '@steppe/domain';
import type { TimeSlicer } from '@steppe/runtime';
import { isReplaceable } from '../reconcile/reschedule.js';
import { diskDemand } from './disk-demand.js';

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
}

/** Latest end times of objects to collect, in Unix milliseconds. */
export interface Cutoffs {
  readonly now: number;
  readonly evaluations: number;
  /** For batch jobs. */
  readonly batchEvaluations: number;
  readonly jobs: number;
  readonly nodes: number;
  readonly deployments: number;
}

/** Objects that can be deleted. */
export interface Collectable {
  readonly jobs: readonly JobKey[];
  readonly evaluationIds: readonly string[];
  readonly allocationIds: readonly string[];
}

const keyOf = (namespace: string, id: string): string => `${namespace}\0${id}`;

/** {@link CoreState}, indexed by job and evaluation. */
class GcIndex {
  readonly jobs = new Map<string, Job>();
  readonly evaluationsOfJob = new Map<string, Evaluation[]>();
  readonly allocationsOfJob = new Map<string, Allocation[]>();
  readonly allocations = new Map<string, Allocation>();
  readonly allocationsOfEval = new Map<string, Allocation[]>();

  async add(state: CoreState, turns: TimeSlicer): Promise<this> {
    for (const job of state.jobs()) {
      if (turns.isOver) await turns.next();
      this.jobs.set(keyOf(job.namespace, job.id), job);
    }
    for (const each of state.evaluations()) {
      if (turns.isOver) await turns.next();
      append(this.evaluationsOfJob, keyOf(each.namespace, each.jobId), each);
    }
    for (const each of state.allocations()) {
      if (turns.isOver) await turns.next();
      append(this.allocationsOfJob, keyOf(each.namespace, each.jobId), each);
      append(this.allocationsOfEval, each.evalId, each);
      this.allocations.set(each.id, each);
    }
    return this;
  }

  /**
   * Whether a replacement still needs an allocation's disk. The node deletes the data once the allocation is collected.
   */
  isDiskNeeded(source: Allocation, nowMs: number): boolean {
    const job = this.jobs.get(keyOf(source.namespace, source.jobId));
    return diskDemand(source, { job, nowMs, allocation: (id) => this.allocations.get(id) }) !== undefined;
  }
}

/**
 * Finds evaluations that ended before the cutoff, with their allocations. An evaluation is kept as long as any of its
 * allocations is.
 */
export async function collectableEvaluations(
  state: CoreState,
  cutoffs: Cutoffs,
  turns: TimeSlicer,
): Promise<Collectable> {
  const gcIndex = await new GcIndex().add(state, turns);
  const evaluationIds: string[] = [];
  const allocationIds: string[] = [];
  for (const evaluation of state.evaluations()) {
    if (turns.isOver) await turns.next();
    const job = gcIndex.jobs.get(keyOf(evaluation.namespace, evaluation.jobId));
    const allocations = gcIndex.allocationsOfEval.get(evaluation.id) ?? [];
    const isBatch = evaluation.type === 'batch' || evaluation.type === 'sysbatch';
    const cutoff = isBatch ? cutoffs.batchEvaluations : cutoffs.evaluations;
    if (!isOver(evaluation, cutoff)) continue;
    // Without its allocations on record, a batch job would run again.
    if (isBatch && isAlive(job) && allocations.some((each) => each.jobModifyIndex >= job.jobModifyIndex)) continue;
    if (!allocations.every((each) => isCollectable(each, job, cutoff))) continue;
    if (allocations.some((each) => gcIndex.isDiskNeeded(each, cutoffs.now))) continue;
    evaluationIds.push(evaluation.id);
    allocationIds.push(...allocations.map(({ id }) => id));
  }
  return { jobs: [], evaluationIds, allocationIds };
}

/** Finds dead jobs with all their evaluations and allocations, once those ended before the cutoff. */
export async function collectableJobs(state: CoreState, cutoffs: Cutoffs, turns: TimeSlicer): Promise<Collectable> {
  const { jobs, evaluationsOfJob, allocationsOfJob } = await new GcIndex().add(state, turns);
  const found: JobKey[] = [];
  const evaluationIds: string[] = [];
  const allocationIds: string[] = [];
  for (const [key, job] of jobs) {
    if (turns.isOver) await turns.next();
    if (job.status !== 'dead' || job.submitTimeMs > cutoffs.jobs || state.hasTag?.(job) === true) continue;
    const evaluations = evaluationsOfJob.get(key) ?? [];
    const allocations = allocationsOfJob.get(key) ?? [];
    const isAllOver =
      evaluations.every((each) => isOver(each, cutoffs.jobs)) &&
      allocations.every((each) => isCollectable(each, job, cutoffs.jobs));
    if (!isAllOver) continue;
    found.push({ namespace: job.namespace, id: job.id });
    evaluationIds.push(...evaluations.map(({ id }) => id));
    allocationIds.push(...allocations.map(({ id }) => id));
  }
  return { jobs: found, evaluationIds, allocationIds };
}

/** Finds the ids of nodes that went down before the cutoff and have no live allocations. */
export async function collectableNodes(
  state: CoreState,
  cutoffs: Cutoffs,
  turns: TimeSlicer,
): Promise<readonly string[]> {
  const occupied = new Set<string>();
  for (const allocation of state.allocations()) {
    if (turns.isOver) await turns.next();
    if (!isTerminalAllocation(allocation)) occupied.add(allocation.nodeId);
  }
  return [...state.nodes()]
    .filter(
      ({ id, status, statusUpdatedAt }) =>
        status === 'down' && statusUpdatedAt * 1_000 <= cutoffs.nodes && !occupied.has(id),
    )
    .map(({ id }) => id);
}

/** Finds the ids of deployments that ended before the cutoff and have no live allocations. */
export async function collectableDeployments(
  state: CoreState,
  cutoffs: Cutoffs,
  turns: TimeSlicer,
): Promise<readonly string[]> {
  const ended = [...(state.deployments?.() ?? [])].filter(
    (each) => !isActiveDeployment(each) && each.modifyTimeMs <= cutoffs.deployments,
  );
  if (ended.length === 0) return [];
  const inUse = new Set<string>();
  for (const allocation of state.allocations()) {
    if (turns.isOver) await turns.next();
    if (!isTerminalAllocation(allocation)) inUse.add(allocation.deploymentId);
  }
  return ended.map(({ id }) => id).filter((id) => !inUse.has(id));
}

const isOver = (evaluation: Evaluation, cutoff: number): boolean =>
  isTerminalEvaluation(evaluation) && evaluation.modifyTimeMs <= cutoff;

const isAlive = (job: Job | undefined): job is Job => job !== undefined && !job.stop && job.status !== 'dead';

/** Whether the allocation is terminal on its node as well and no longer affects rescheduling. */
function isCollectable(allocation: Allocation, job: Job | undefined, cutoff: number): boolean {
  if (!isClientTerminal(allocation) || allocation.modifyTimeMs > cutoff) return false;
  if (!isAlive(job) || allocation.desiredStatus !== 'run' || allocation.clientStatus !== 'failed') return true;
  const policy = job.taskGroups.find(({ name }) => name === allocation.taskGroup)?.reschedulePolicy;
  return !isReplaceable(allocation, policy);
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
