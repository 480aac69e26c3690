/**
 * Scheduling: evaluations wait in a broker, workers process each with the scheduler for its type, and the leader's plan
 * applier checks the resulting plans and commits them. State, network and leadership are provided through ports.
 * @packageDocumentation
 */
export { EvalBroker } from './broker/eval-broker.js';
export type { BrokerStats, EvalBrokerDeps, EvalBrokerOptions } from './broker/eval-broker.js';
export { BrokerEvalSource } from './broker/broker-eval-source.js';
export type { VersionedDequeueOptions } from './broker/broker-eval-source.js';
export type { Delivery, DequeueOptions, EvalSource } from './broker/eval-source.js';
export { BlockedEvals } from './blocked/blocked-evals.js';
export type { BlockedEvalsDeps, BlockedStats } from './blocked/blocked-evals.js';

export { PlanQueue } from './plan/plan-queue.js';
export type { PendingPlan } from './plan/plan-queue.js';
export { PlanApplier } from './plan/plan-applier.js';
export type { PlanApplierDeps, PlanStore } from './plan/plan-applier.js';
export { PlanRejectionTracker } from './plan/plan-rejection-tracker.js';
export type {
  PlanRejections,
  PlanRejectionTrackerDeps,
  PlanRejectionTrackerOptions,
} from './plan/plan-rejection-tracker.js';

export type { PlacementCandidate, PlacementRule } from './rules/placement-rule.js';

export type {
  DecideDeployment,
  DeploymentChange,
  DeploymentStore,
  DeploymentView,
} from './deployments/deployment-store.js';
export { DeploymentWatcher } from './deployments/deployment-watcher.js';
export type { DeploymentWatcherDeps, DeploymentWatcherOptions } from './deployments/deployment-watcher.js';

export type { AwaitIndexOptions } from './state/await-index.js';
export type { CsiPlacement, CsiState, CsiUser, SchedulingState, VolumeState } from './state/scheduling-state.js';

export { BUILT_IN_SCHEDULERS, builtInScheduler } from './evaluation/built-in-scheduler.js';
export type { BuiltInScheduler } from './evaluation/built-in-scheduler.js';
export { GenericScheduler } from './generic/generic-scheduler.js';
export type { SchedulerDeps } from './generic/generic-scheduler.js';
export { SystemScheduler } from './system/system-scheduler.js';
export { CoreScheduler } from './core/core-scheduler.js';
export type { CoreSchedulerDeps, CoreSchedulerOptions, CoreStore } from './core/core-scheduler.js';
export type { CoreState } from './core/core-state.js';

export { RegionScheduling } from './leader/region-scheduling.js';
export type { RegionSchedulingDeps } from './leader/region-scheduling.js';
export type { EvalWriter, SchedulingStore } from './leader/scheduling-store.js';
export { WorkerRequestHandler } from './leader/worker-request-handler.js';
export type { WorkerRequestHandlerDeps } from './leader/worker-request-handler.js';
export { EvalFeed } from './leader/eval-feed.js';
export { SchedulingLeader } from './leader/scheduling-leader.js';
export type { SchedulingLeaderDeps } from './leader/scheduling-leader.js';

export type { DraftPlan, Planner, PlannerBackend, PlanOutcome } from './worker/planner.js';
export type { SchedulerContribution } from './worker/scheduler-contribution.js';
export type { WorkloadStatus } from './worker/scheduler-worker.js';
export type { WorkerStatus } from './pool/worker-loop.js';
export { WorkerPoolImpl } from './worker/worker-pool.js';
export type {
  WorkerInfo,
  WorkerPool,
  WorkerPoolConfig,
  WorkerPoolDeps,
  WorkerPoolOptions,
} from './worker/worker-pool.js';
