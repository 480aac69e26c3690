import type { Allocation, Deployment } from '@steppe/domain';
import { isActiveDeployment } from '@steppe/domain/internal';
import { DESCRIPTIONS } from './descriptions.js';
import type { GroupInput } from './reconciliation.js';
import { rescheduleDecision, type RescheduleDecision } from './reschedule.js';

type FailureContext = Pick<GroupInput, 'group' | 'deployments' | 'evalId' | 'nowMs' | 'evaluation'>;

const NEVER: RescheduleDecision = { kind: 'never' };

/**
 * Decides whether and when a failed allocation is rescheduled. If the failure counts against the version, an active
 * deployment must have marked the allocation first, and after a failed one only a new version replaces it.
 */
export function failureDecision(
  allocation: Allocation,
  { group, deployments, ...context }: FailureContext,
): RescheduleDecision {
  const decision = rescheduleDecision(allocation, group.reschedulePolicy, context);
  const { current } = deployments;
  const { forceReschedule = false, reschedule = false } = allocation.desiredTransition ?? {};
  if (forceReschedule || current === undefined || !countsAgainst(allocation, current)) return decision;
  return (isActiveDeployment(current) ? reschedule : decision.kind === 'later') ? decision : NEVER;
}

/** Whether an allocation has failed before the deployment found it healthy. Other failures say nothing about the version. */
export const countsAgainst = (allocation: Allocation, deployment: Deployment | undefined): boolean =>
  allocation.clientStatus === 'failed' && allocation.deploymentId === deployment?.id && !isBlameless(allocation);

/** Whether it was healthy, or its failure crossed an in-place update, so that its node never judged the new version. */
export const isBlameless = ({ deploymentStatus, desiredDescription }: Allocation): boolean =>
  deploymentStatus?.healthy ?? desiredDescription === DESCRIPTIONS.inPlace;
