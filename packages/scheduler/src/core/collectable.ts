import {
  isActiveDeployment,
  isClientTerminal,
  isTerminalAllocation,
  isTerminalEvaluation,
  type Allocation,
  type Deployment,
  type Evaluation,
  type Job,
  type JobKey,
  type Node,
} from '@steppe/domain';
import type { CoreLookup } from './core-state.js';
import { diskDemand } from './disk-demand.js';
import { awaitsReplacement, holdsSlot, isBackingOff, isDecisive, isJobOver } from './needed-records.js';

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

/** Objects that can be deleted together. */
export interface Collectable {
  readonly jobs: readonly JobKey[];
  readonly evaluationIds: readonly string[];
  readonly allocationIds: readonly string[];
}

/**
 * An evaluation with its allocations, if it ended before the cutoff. It is kept as long as any of its allocations is.
 */
export function collectableEvaluation(
  evaluation: Evaluation,
  lookup: CoreLookup,
  cutoffs: Cutoffs,
): Collectable | undefined {
  const isBatch = evaluation.type === 'batch' || evaluation.type === 'sysbatch';
  const cutoff = isBatch ? cutoffs.batchEvaluations : cutoffs.evaluations;
  if (!isOver(evaluation, cutoff)) return undefined;
  const job = lookup.job({ namespace: evaluation.namespace, id: evaluation.jobId });
  const disks = { job, nowMs: cutoffs.now, allocation: (id: string) => lookup.allocation(id) };
  const allocationIds = idsIfAll(lookup.allocationsOfEvaluation(evaluation.id), (each) => {
    if (holdsSlot(each, job) || isBackingOff(each, job, cutoffs.now) || awaitsReplacement(each, job, lookup))
      return false;
    // The node deletes a disk once its allocation is collected.
    return hasEnded(each, cutoff) && diskDemand(each, disks) === undefined;
  });
  return allocationIds && { jobs: [], evaluationIds: [evaluation.id], allocationIds };
}

/** A job that is over, with all its evaluations and allocations, if those ended before the cutoff. */
export function collectableJob(job: Job, lookup: CoreLookup, { jobs: cutoff }: Cutoffs): Collectable | undefined {
  if (!isJobOver(job) || job.submitTimeMs > cutoff) return undefined;
  const evaluationIds = idsIfAll(lookup.evaluationsOfJob(job), (each) => isOver(each, cutoff));
  if (evaluationIds === undefined) return undefined;
  const allocationIds = idsIfAll(lookup.allocationsOfJob(job), (each) => hasEnded(each, cutoff));
  return allocationIds && { jobs: [{ namespace: job.namespace, id: job.id }], evaluationIds, allocationIds };
}

/** Whether a node went down before the cutoff and has no live allocations. */
export const isCollectableNode = (
  { id, status, statusUpdatedAt }: Node,
  lookup: CoreLookup,
  cutoffs: Cutoffs,
): boolean =>
  status === 'down' &&
  statusUpdatedAt * 1_000 <= cutoffs.nodes &&
  idsIfAll(lookup.allocationsOfNode(id), isTerminalAllocation) !== undefined;

/** Whether a deployment ended before the cutoff, has no live allocations, and decides nothing. */
export function isCollectableDeployment(deployment: Deployment, lookup: CoreLookup, cutoffs: Cutoffs): boolean {
  if (isActiveDeployment(deployment) || deployment.modifyTimeMs > cutoffs.deployments) return false;
  for (const each of lookup.allocationsOfJob({ namespace: deployment.namespace, id: deployment.jobId })) {
    if (each.deploymentId === deployment.id && !isTerminalAllocation(each)) return false;
  }
  return !isDecisive(deployment, lookup);
}

/** The ids of the items; `undefined` as soon as one does not match. */
function idsIfAll<T extends { readonly id: string }>(
  items: Iterable<T>,
  matches: (item: T) => boolean,
): readonly string[] | undefined {
  const ids: string[] = [];
  for (const item of items) {
    if (!matches(item)) return undefined;
    ids.push(item.id);
  }
  return ids;
}

const isOver = (evaluation: Evaluation, cutoff: number): boolean =>
  isTerminalEvaluation(evaluation) && evaluation.modifyTimeMs <= cutoff;

const hasEnded = (allocation: Allocation, cutoff: number): boolean =>
  isClientTerminal(allocation) && allocation.modifyTimeMs <= cutoff;
