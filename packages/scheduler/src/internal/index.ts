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
export { datacenterMatcher, isInPool, isInService, isNodeOf, isReady } from '../placement/candidate-nodes.js';
export { isKeptOffByPressure } from '../placement/disk-relief.js';
export { diskDemand } from '../core/disk-demand.js';
export { obsoletedBy } from '../leader/eval-feed.js';
export { holdsSlot, isJobOver } from '../core/needed-records.js';
export { DESCRIPTIONS } from '../reconcile/descriptions.js';
export { isDisplaced } from '../reconcile/replacement-history.js';
export { hasOutrunDrain } from '../reconcile/succeeded-work.js';
export { evaluatePlan, nodeProblem } from '../plan/evaluate-plan.js';
export { isSmallEvaluation } from '../evaluation/small-evaluation.js';
export {
  UnwrittenPlans,
  type AttemptRequest,
  type Decided,
  type TentativeAttempt,
} from '../evaluation/unwritten-plans.js';
export { SCHEDULER_VERSION } from '../broker/broker-eval-source.js';
export { coreEvaluation, FORCE_GC } from '../core/core-scheduler.js';
export { failedDeployment } from '../deployments/deployment-failure.js';
export { withHealth } from '../deployments/deployment-health.js';
export { deploymentWrites } from '../deployments/deployment-writes.js';
export { promotion } from '../deployments/promotion.js';
export { pausedOrResumed } from '../deployments/running-deployment.js';
export { planOutdated } from '../errors.js';
export { desiredUpdates } from '../evaluation/desired-updates.js';
export { ConditionCache, meets } from '../feasibility/condition.js';
export { newlyPlaced, planWrites } from '../plan/plan-writes.js';
export { groupFinder, volumeConflicts } from '../plan/volume-conflicts.js';
export { hasOpenWindow } from '../reconcile/disconnect.js';
export { isReplaceable } from '../reconcile/reschedule.js';
export { awaitIndex } from '../state/await-index.js';
