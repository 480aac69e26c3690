import type { Allocation, Deployment, Evaluation, Job, JobKey, Node } from '@steppe/domain';
import {
  isActiveDeployment,
  isClientTerminal,
  isTerminalAllocation,
  isTerminalEvaluation,
} from '@steppe/domain/internal';
import { isAhead } from '@steppe/runtime/internal';
import type { CoreLookup } from './core-state.js';
import { diskDemand } from './disk-demand.js';
import { awaitsReplacement, holdsSlot, isBackingOff, isDecisive, isJobOver } from './needed-records.js';

/** Latest end times of objects to collect, in Unix milliseconds. */
export interface Cutoffs {
  readonly now: number;
  /** The time from which a row ages, which differs from its own if that is in the future. */
  readonly dated: (row: object, timeMs: number) => number;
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
  const isOld = olderThan(isBatch ? cutoffs.batchEvaluations : cutoffs.evaluations, evaluation, cutoffs);
  if (!isOver(evaluation, isOld)) return undefined;
  const job = lookup.job({ namespace: evaluation.namespace, id: evaluation.jobId });
  const disks = { job, nowMs: cutoffs.now, allocation: (id: string) => lookup.allocation(id) };
  const allocationIds = idsIfAll(lookup.allocationsOfEvaluation(evaluation.id), (each) => {
    if (holdsSlot(each, job) || isBackingOff(each, job, cutoffs.now) || awaitsReplacement(each, job, lookup))
      return false;
    // The node deletes a disk once its allocation is collected.
    return hasEnded(each, isOld) && diskDemand(each, disks) === undefined;
  });
  return allocationIds && { jobs: [], evaluationIds: [evaluation.id], allocationIds };
}

/** A job that is over, with all its evaluations and allocations, if those ended before the cutoff. */
export function collectableJob(job: Job, lookup: CoreLookup, cutoffs: Cutoffs): Collectable | undefined {
  const { jobs: cutoff, dated } = cutoffs;
  if (!isJobOver(job) || dated(job, job.submitTimeMs) > cutoff) return undefined;
  const isOld = olderThan(cutoff, job, cutoffs);
  const evaluationIds = idsIfAll(lookup.evaluationsOfJob(job), (each) => isOver(each, isOld));
  if (evaluationIds === undefined) return undefined;
  const allocationIds = idsIfAll(lookup.allocationsOfJob(job), (each) => hasEnded(each, isOld));
  return allocationIds && { jobs: [{ namespace: job.namespace, id: job.id }], evaluationIds, allocationIds };
}

/** Whether a node went down before the cutoff and has no live allocations. */
export const isCollectableNode = (node: Node, lookup: CoreLookup, cutoffs: Cutoffs): boolean =>
  node.status === 'down' &&
  cutoffs.dated(node, node.statusUpdatedAt * 1_000) <= cutoffs.nodes &&
  idsIfAll(lookup.allocationsOfNode(node.id), isTerminalAllocation) !== undefined;

/** Whether a deployment ended before the cutoff, has no live allocations, and decides nothing. */
export function isCollectableDeployment(deployment: Deployment, lookup: CoreLookup, cutoffs: Cutoffs): boolean {
  if (isActiveDeployment(deployment) || cutoffs.dated(deployment, deployment.modifyTimeMs) > cutoffs.deployments)
    return false;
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

type IsOld = (row: { readonly modifyTimeMs: number }) => boolean;

/** Rows that are dated in the future age with their owner. A search stops at the first, so they would age in turn. */
const olderThan =
  (cutoff: number, owner: object, { now, dated }: Cutoffs): IsOld =>
  ({ modifyTimeMs }) =>
    (isAhead(modifyTimeMs, now) ? dated(owner, modifyTimeMs) : modifyTimeMs) <= cutoff;

const isOver = (evaluation: Evaluation, isOld: IsOld): boolean => isTerminalEvaluation(evaluation) && isOld(evaluation);

const hasEnded = (allocation: Allocation, isOld: IsOld): boolean => isClientTerminal(allocation) && isOld(allocation);
