import type { Allocation } from '@steppe/domain';
import { isActiveDeployment } from '@steppe/domain';
import type { GroupInput } from './reconciliation.js';
import type { RescheduleDecision } from './reschedule.js';
import { rescheduleDecision } from './reschedule.js';

type FailureContext = Pick<GroupInput, 'group' | 'deployments' | 'evalId' | 'nowMs' | 'evaluation'>;

const NEVER: RescheduleDecision = { kind: 'never' };

/**
 * Decides whether and when a failed allocation is rescheduled. Besides the policy, its deployment has a say: an active
 * one must have marked the allocation first, and after a failed one only a new version replaces it.
 */
export function failureDecision(
  allocation: Allocation,
  { group, deployments, ...context }: FailureContext,
): RescheduleDecision {
  const decision = rescheduleDecision(allocation, group.reschedulePolicy, context);
  const { current } = deployments;
  const { forceReschedule = false, reschedule = false } = allocation.desiredTransition ?? {};
  if (decision.kind === 'never' || forceReschedule || current === undefined) return decision;
  if (isActiveDeployment(current)) {
    // A failure after it became healthy says nothing about the version, so the deployment does not mark it.
    const isIndependent = allocation.deploymentId !== current.id || allocation.deploymentStatus?.healthy === true;
    return isIndependent || reschedule ? decision : NEVER;
  }
  const isOfFailed = allocation.jobModifyIndex === current.jobModifyIndex;
  return isOfFailed && decision.kind === 'now' ? NEVER : decision;
}
