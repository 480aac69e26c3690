import type { Plan, PlanResult } from '@steppe/domain';
import { isNoOp } from '@steppe/domain/internal';
import { measure, TimeSlicer, type Clock, type Logger, type Metrics } from '@steppe/runtime';
import { errorMessage, isSteppeError, SteppeError } from '@steppe/values';
import { SCHEDULER_METRICS } from '../metrics.js';
import type { AwaitIndexOptions } from '../state/await-index.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { isTakenBack, schedulerError, type SchedulerError } from '../errors.js';
import { evaluatePlan, nodeProblem, type EvaluatedPlan } from './evaluate-plan.js';
import type { PendingPlan, PlanQueue } from './plan-queue.js';
import type { PlanRejections } from './plan-rejection-tracker.js';

/** State access that the plan applier needs on the leader. */
export interface PlanStore {
  /** The state as of `index` or later. @throws STATE_BEHIND */
  stateAt(index: number, options: AwaitIndexOptions): Promise<SchedulingState>;
  /**
   * Writes the allocations that `planWrites` derives from the result, the deployments of `deploymentWrites`, and the
   * evaluation with a new modify index, as one change on top of the newest state. Writes nothing once leadership is lost.
   * @param turns - the time slices of the plan check, which the write continues
   * @returns index of the write
   * @throws PLAN_OUTDATED if the plan's volumes, nodes or room have gone, or its placements are late; it is then checked again
   */
  write(plan: Plan, result: PlanResult, turns: TimeSlicer): Promise<number>;
  /** Whether `write` checks this plan against earlier ones of its commit, so that it need not wait for them. @internal */
  canShareCommit(plan: Plan): boolean;
}

export interface PlanApplierDeps {
  readonly queue: PlanQueue;
  readonly store: PlanStore;
  /** Whether the worker that made the plan still holds its evaluation. */
  readonly isCurrent: (plan: Plan) => boolean;
  /** Receives each node that rejected its part of a plan. */
  readonly rejections?: PlanRejections | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const STATE_TIMEOUT_MS = 10_000;
/** A plan that passes its check but is never written would otherwise hold up all others. Its evaluation is retried. */
const MAX_ATTEMPTS = 100;

/**
 * Applies plans on the leader. Each is checked against the result of the previous ones: small plans of different jobs
 * within the commit that they share, and all others after those are written.
 */
export class PlanApplier {
  readonly #deps: PlanApplierDeps;
  #lastIndex = 0;

  constructor(deps: PlanApplierDeps) {
    this.#deps = deps;
  }

  /** Runs until the queue is disabled. Never rejects. @param signal - aborts when leadership is lost */
  async run(signal: AbortSignal): Promise<void> {
    const { queue } = this.#deps;
    /** By job. */
    const sharing = new Map<string, Promise<void>>();
    for (let pending = await queue.take(); pending !== undefined; pending = await queue.take()) {
      const job = this.#sharingJob(pending.plan);
      if (job !== undefined && !sharing.has(job)) {
        sharing.set(
          job,
          this.#apply(pending, signal).finally(() => sharing.delete(job)),
        );
        continue;
      }
      if (sharing.size > 0) await Promise.all(sharing.values());
      await this.#apply(pending, signal);
    }
    await Promise.all(sharing.values());
  }

  /** The job of a plan that can share a commit. A malformed plan is applied alone, which fails only its caller. */
  #sharingJob(plan: Plan): string | undefined {
    try {
      return this.#deps.store.canShareCommit(plan) ? `${plan.job.namespace}/${plan.job.id}` : undefined;
    } catch {
      return undefined;
    }
  }

  async #apply({ plan, resolve, reject }: PendingPlan, signal: AbortSignal): Promise<void> {
    try {
      resolve(await this.#commit(plan, signal));
    } catch (error) {
      this.#deps.logger[isTakenBack(error) ? 'debug' : 'error']('failed to apply plan', {
        eval_id: plan.evalId,
        error: errorMessage(error),
      });
      reject(error);
    }
  }

  async #commit(plan: Plan, signal: AbortSignal): Promise<PlanResult> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.#checkAndWrite(plan, signal);
      } catch (error) {
        if (!isSteppeError(error, 'PLAN_OUTDATED') || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  }

  async #checkAndWrite(plan: Plan, signal: AbortSignal): Promise<PlanResult> {
    const { store, clock } = this.#deps;
    const state = await this.#measure('planWaitForIndex', () => this.#waitForState(plan, signal));
    // The worker may have nacked the evaluation while the plan was queued.
    if (!this.#deps.isCurrent(plan)) throw schedulerError('EVAL_TOKEN_MISMATCH');
    const turns = new TimeSlicer(clock);
    const { result, refusals } = await this.#measure('planEvaluate', () =>
      this.#evaluate(state, plan, { turns, signal }),
    );
    this.#report(plan, refusals);
    if (isNoOp(result)) return result;
    const allocIndex = await this.#measure('planApply', () => store.write(plan, result, turns));
    this.#lastIndex = Math.max(this.#lastIndex, allocIndex);
    const refreshIndex = result.refreshIndex === 0 ? 0 : Math.max(result.refreshIndex, allocIndex);
    return { ...result, allocIndex, refreshIndex };
  }

  /** Checks the whole plan against one state, even if the state changes between time slices. */
  async #evaluate(
    state: SchedulingState,
    plan: Plan,
    { turns, signal }: { readonly turns: TimeSlicer; readonly signal: AbortSignal },
  ): Promise<EvaluatedPlan> {
    const refusals = new Map<string, string>();
    for (const nodeId of Object.keys(plan.nodeAllocation)) {
      if (turns.isOver) await turns.next({ signal });
      const problem = nodeProblem(state, plan, nodeId);
      if (problem !== undefined) refusals.set(nodeId, problem);
    }
    return evaluatePlan(state, plan, refusals);
  }

  async #waitForState({ snapshotIndex }: Plan, signal: AbortSignal): Promise<SchedulingState> {
    const previous = this.#lastIndex;
    try {
      return await this.#deps.store.stateAt(Math.max(previous, snapshotIndex), { timeoutMs: STATE_TIMEOUT_MS, signal });
    } catch (error) {
      if (!isSteppeError(error, 'STATE_BEHIND')) throw error;
      throw new SteppeError(
        (error as SchedulerError).detail,
        `${errorMessage(error)} (previous plan result index=${previous}; plan snapshot index=${snapshotIndex})`,
      );
    }
  }

  #measure<T>(metric: 'planWaitForIndex' | 'planEvaluate' | 'planApply', step: () => Promise<T>): Promise<T> {
    return measure(this.#deps, { name: SCHEDULER_METRICS[metric] }, step);
  }

  #report(plan: Plan, refusals: ReadonlyMap<string, string>): void {
    const { logger, metrics, rejections } = this.#deps;
    for (const [nodeId, reason] of refusals) {
      logger.debug('plan for node rejected', { node_id: nodeId, reason, eval_id: plan.evalId });
      metrics.incrCounter(SCHEDULER_METRICS.nodeRejected, 1, { node_id: nodeId });
      rejections?.rejected(nodeId);
    }
  }
}
