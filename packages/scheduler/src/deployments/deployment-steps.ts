import type { Allocation, Evaluation } from '@steppe/domain';
import { DEPLOYMENT_TEXTS, isActiveDeployment, isServerTerminal, withTransition } from '@steppe/domain';
import { isReplaceable } from '../reconcile/reschedule.js';
import { failedDeployment } from './deployment-failure.js';
import type { DeploymentChange, DeploymentView } from './deployment-store.js';
import { isOfCurrentJob } from './deployment-store.js';
import { lateGroups, progressDeadline, withStartedDeadlines } from './progress-deadline.js';
import { automaticPromotion } from './promotion.js';

/**
 * A change that is not batched, such as failing or promoting a deployment; `undefined` if none is due.
 * @param graceEndMs - no progress deadline is enforced before this time
 */
export function urgentStep(view: DeploymentView, nowMs: number, graceEndMs = 0): DeploymentChange | undefined {
  if (!isFollowed(view)) return undefined;
  const hopeless = unhealthyAllocations(view).filter((each) => !mayBeReplaced(view, each));
  if (hopeless.length > 0) {
    const groups = hopeless.map(({ taskGroup }) => taskGroup);
    return failedDeployment(view, { text: DEPLOYMENT_TEXTS.unhealthyAllocations, groups });
  }
  const late = nowMs < graceEndMs ? [] : lateGroups(view.deployment, nowMs);
  if (late.length > 0) return failedDeployment(view, { text: DEPLOYMENT_TEXTS.progressDeadline, groups: late });
  // Earlier releases wrote no deadline before the first placement.
  const started = withStartedDeadlines(view.deployment, nowMs);
  return started === view.deployment ? automaticPromotion(view, nowMs) : { deployment: started };
}

/**
 * The regular step: marks unhealthy allocations for rescheduling, and evaluates the job if an allocation has become
 * healthy since its last evaluation.
 */
export function nextStep(view: DeploymentView): DeploymentChange | undefined {
  if (!isFollowed(view)) return undefined;
  const unmarked = unhealthyAllocations(view).filter(({ desiredTransition }) => desiredTransition?.reschedule !== true);
  if (unmarked.length > 0) return { allocations: unmarked.map((each) => withTransition(each, { reschedule: true })) };
  const seen = view.evaluations.reduce((highest, each) => Math.max(highest, seenIndex(each)), 0);
  const isNews = view.allocations.some(
    ({ deploymentStatus: health }) => health?.healthy === true && health.modifyIndex > seen,
  );
  return isNews ? {} : undefined;
}

/** When to reconcile a deployment even if nothing changes, in Unix milliseconds; `undefined` for never. */
export const nextReconcileMs = (view: DeploymentView): number | undefined =>
  isFollowed(view) ? progressDeadline(view.deployment) : undefined;

const isFollowed = (view: DeploymentView): boolean => isActiveDeployment(view.deployment) && isOfCurrentJob(view);

/** Lowest state index that an evaluation has seen or will see. */
const seenIndex = ({ status, snapshotIndex, createIndex }: Evaluation): number =>
  status === 'canceled' ? 0 : snapshotIndex || createIndex;

/**
 * Unhealthy allocations, except stopped ones, which had no chance to become healthy and say nothing about the version.
 */
const unhealthyAllocations = (view: DeploymentView): readonly Allocation[] =>
  view.unhealthy ??
  view.allocations.filter((each) => each.deploymentStatus?.healthy === false && !isServerTerminal(each));

/** Whether an unhealthy allocation is replaced, or will be once it fails. */
function mayBeReplaced({ deployment, job }: DeploymentView, allocation: Allocation): boolean {
  if (job?.type !== 'service' || deployment.taskGroups[allocation.taskGroup]?.progressDeadlineMs === 0) return false;
  const policy = job.taskGroups.find(({ name }) => name === allocation.taskGroup)?.reschedulePolicy;
  return isReplaceable({ ...allocation, clientStatus: 'failed' }, policy);
}
