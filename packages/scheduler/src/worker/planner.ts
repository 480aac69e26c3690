import type { Evaluation, Plan, PlanResult } from '@steppe/domain';
import type { SchedulingState } from '../state/scheduling-state.js';

/** A plan as a scheduler makes it. The worker adds the evaluation and the snapshot index. */
export type DraftPlan = Omit<Plan, 'evalId' | 'evalToken' | 'snapshotIndex'>;

export interface PlanOutcome {
  readonly result: PlanResult;
  /** A newer state, if the plan was based on an outdated one. */
  readonly newState: SchedulingState | undefined;
}

/** Actions of a scheduler while it processes an evaluation. All its requests to the leader go through here. */
export interface Planner {
  /** State at the first call of the scheduler for this delivery. */
  readonly state: SchedulingState;
  /** Resolves once the leader has applied the part of the plan that still fits. */
  submitPlan(plan: DraftPlan): Promise<PlanOutcome>;
  /** Writes the evaluation itself, for example with a new status. */
  updateEval(evaluation: Evaluation): Promise<void>;
  /** Writes a follow-up, whose `previousEval` is the current evaluation. */
  createEval(evaluation: Evaluation): Promise<void>;
  /** Blocks the evaluation again, with the latest class eligibility. */
  reblockEval(evaluation: Evaluation): Promise<void>;
  /** Replaces `state` with the newest one. @internal */
  refresh?(): Promise<SchedulingState>;
  /** Lets the worker take its next evaluation while this one goes on. @internal */
  freeWorker?(): void;
}

/** Provides planners with the region's state, and sends their plans and evaluations to the leader. */
export interface PlannerBackend {
  /**
   * The state of this server at `index` or later.
   * @throws STATE_BEHIND if it is not reached within `timeoutMs`
   */
  stateAt(
    index: number,
    options: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<SchedulingState>;
  submitPlan(plan: Plan): Promise<PlanResult>;
  updateEval(evaluation: Evaluation, token: string): Promise<void>;
  createEval(evaluation: Evaluation, token: string): Promise<void>;
  reblockEval(evaluation: Evaluation, token: string): Promise<void>;
}
