import type { Evaluation, Plan, PlanResult } from '@steppe/domain';
import { measure, noMetrics, type Clock, type Metrics } from '@steppe/runtime';
import type { BlockedEvals } from '../blocked/blocked-evals.js';
import { BrokerEvalSource, type VersionedDequeueOptions } from '../broker/broker-eval-source.js';
import type { EvalBroker } from '../broker/eval-broker.js';
import type { Delivery } from '../broker/eval-source.js';
import { planJobNotFound } from '../errors.js';
import { SCHEDULER_METRICS } from '../metrics.js';
import type { PlanQueue } from '../plan/plan-queue.js';
import type { PlannerBackend } from '../worker/planner.js';
import type { SchedulingStore } from './scheduling-store.js';

export interface WorkerRequestHandlerDeps {
  readonly broker: EvalBroker;
  readonly blocked: BlockedEvals;
  readonly queue: PlanQueue;
  readonly store: Pick<SchedulingStore, 'state' | 'writeEvaluations'>;
  readonly clock: Clock;
  /** Default: none. */
  readonly metrics?: Metrics;
}

/**
 * Handles the requests of all servers' workers on the leader. Every call for an evaluation carries its delivery token,
 * and is refused if another worker holds the evaluation by now.
 */
export class WorkerRequestHandler extends BrokerEvalSource implements Omit<PlannerBackend, 'stateAt'> {
  readonly #deps: WorkerRequestHandlerDeps;

  constructor(deps: WorkerRequestHandlerDeps) {
    super(deps);
    this.#deps = deps;
  }

  override dequeue(types: readonly string[], options: VersionedDequeueOptions): Promise<Delivery | undefined> {
    return this.#measure('dequeueEval', () => super.dequeue(types, options));
  }

  override ack(evalId: string, token: string): Promise<void> {
    return this.#measure('ackEval', () => super.ack(evalId, token));
  }

  override nack(evalId: string, token: string): Promise<void> {
    return this.#measure('nackEval', () => super.nack(evalId, token));
  }

  /** @throws EVAL_NOT_OUTSTANDING, EVAL_TOKEN_MISMATCH, PLAN_JOB_NOT_FOUND, PLAN_QUEUE_DISABLED, PLAN_QUEUE_FLUSHED */
  submitPlan(plan: Plan): Promise<PlanResult> {
    return this.#measure('submitPlan', () => this.#submit(plan));
  }

  /** @throws EVAL_NOT_OUTSTANDING, EVAL_TOKEN_MISMATCH */
  updateEval(evaluation: Evaluation, token: string): Promise<void> {
    return this.#measure('updateEval', async () => {
      this.#deps.broker.resetNackTimer(evaluation.id, token);
      await this.#deps.store.writeEvaluations([evaluation]);
    });
  }

  /** @throws EVAL_NOT_OUTSTANDING, EVAL_TOKEN_MISMATCH; the token belongs to the previous evaluation */
  createEval(evaluation: Evaluation, token: string): Promise<void> {
    return this.#measure('createEval', async () => {
      this.#deps.broker.resetNackTimer(evaluation.previousEval, token);
      await this.#deps.store.writeEvaluations([evaluation]);
    });
  }

  /** @throws EVAL_NOT_OUTSTANDING, EVAL_TOKEN_MISMATCH */
  reblockEval(evaluation: Evaluation, token: string): Promise<void> {
    return this.#measure('reblockEval', async () => {
      this.#deps.broker.resetNackTimer(evaluation.id, token);
      this.#deps.blocked.block(evaluation, token);
    });
  }

  async #submit(plan: Plan): Promise<PlanResult> {
    const { broker, queue, store } = this.#deps;
    const { evalId, evalToken, job, nodeAllocation } = plan;
    // Allocations can be stopped even if their job no longer exists.
    const nodeIds = Object.keys(nodeAllocation);
    const type = nodeIds.length === 0 ? '' : store.state().job(job.namespace, job.id)?.type;
    if (type === undefined) throw planJobNotFound(job.namespace, job.id);
    broker.pauseNackTimer(evalId, evalToken);
    try {
      // The node may have opened for placements after the evaluation was delivered.
      const isHeld = (): boolean => broker.opening.holds({ type, priority: plan.priority }, nodeIds);
      for (let isOverdue = false; !isOverdue && isHeld(); )
        isOverdue = await new Promise<boolean>((resolve) => broker.opening.onceChanged(resolve));
      return await queue.submit(plan);
    } finally {
      // The worker may have nacked the evaluation while the plan was queued.
      if (broker.outstanding(evalId) === evalToken) broker.resetNackTimer(evalId, evalToken);
    }
  }

  #measure<T>(
    metric: 'submitPlan' | `${'dequeue' | 'ack' | 'nack' | 'update' | 'create' | 'reblock'}Eval`,
    handle: () => Promise<T>,
  ): Promise<T> {
    const { metrics = noMetrics, clock } = this.#deps;
    metrics.incrCounter(SCHEDULER_METRICS[metric === 'submitPlan' ? 'planRequests' : 'evalRequests']);
    return measure({ metrics, clock }, { name: SCHEDULER_METRICS[metric] }, handle);
  }
}
