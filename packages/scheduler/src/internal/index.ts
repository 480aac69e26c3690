/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { latePlacements } from '../plan/late-placements.js';
export { preemptionWrites } from '../plan/preemption-writes.js';
export type { CoreLookup } from '../core/core-state.js';
export { missingNodes, unavailableState } from '../causes/missing-nodes.js';
export { MAX_EXPLAINED_GROUPS } from '../causes/placement-causes.js';
export { causeOf, quoted } from '../causes/wording.js';
export { datacenterMatcher, isInPool } from '../placement/candidate-nodes.js';
export { diskDemand } from '../core/disk-demand.js';
export { obsoletedBy } from '../leader/eval-feed.js';
export { holdsSlot, isJobOver } from '../core/needed-records.js';
export { DESCRIPTIONS } from '../reconcile/descriptions.js';
export { isDisplaced } from '../reconcile/replacement-history.js';
export { hasOutrunDrain } from '../reconcile/succeeded-work.js';
export { nodeProblem } from '../plan/evaluate-plan.js';
export { isSmallEvaluation } from '../evaluation/small-evaluation.js';
export {
  UnwrittenPlans,
  type AttemptRequest,
  type Decided,
  type TentativeAttempt,
} from '../evaluation/unwritten-plans.js';
