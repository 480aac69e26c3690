import type { Evaluation } from '@steppe/domain';
import type { AllocMetric } from '@steppe/domain/internal';
import type { Random } from '@steppe/runtime';
import type { ClassFindings } from '../feasibility/feasibility.js';
import { followUpEvaluation } from './follow-up-evaluation.js';

export interface BlockedEvalOptions {
  readonly findings: ClassFindings;
  readonly failures: Readonly<Record<string, AllocMetric>>;
  readonly queued: Readonly<Record<string, number>>;
  /** Whether plan conflicts, rather than a lack of capacity, prevented placement. */
  readonly byConflicts?: boolean;
  /** Set if the evaluation concerns a single node. */
  readonly nodeId?: string;
}

/** What unblocks the evaluation later. */
export const learnt = ({ eligibility, hasEscaped, resources = [] }: ClassFindings) => ({
  classEligibility: hasEscaped ? {} : eligibility,
  escapedComputedClass: hasEscaped,
  missingNonNodeResources: resources,
});

/** Creates a blocked evaluation for allocations that another evaluation could not place. */
export function blockedEvalOf(parent: Evaluation, random: Random, options: BlockedEvalOptions): Evaluation {
  const { findings, failures, queued, byConflicts = false, nodeId = '' } = options;
  return followUpEvaluation(parent, {
    id: random.uuid(),
    nodeId,
    triggeredBy: byConflicts ? 'max-plan-attempts' : 'queued-allocs',
    status: 'blocked',
    statusDescription: byConflicts ? 'created due to placement conflicts' : 'created to place remaining allocations',
    failedTgAllocs: failures,
    queuedAllocations: queued,
    ...learnt(findings),
    nowMs: 0,
  });
}
