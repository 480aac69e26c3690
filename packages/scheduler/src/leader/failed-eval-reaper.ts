import type { Evaluation } from '@steppe/domain';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { FAILED_QUEUE, type EvalBroker } from '../broker/eval-broker.js';
import type { Delivery } from '../broker/eval-source.js';
import { followUpEvaluation } from '../evaluation/follow-up-evaluation.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import type { EvalWriter } from './scheduling-store.js';

export interface FailedEvalReaperDeps {
  readonly broker: EvalBroker;
  readonly writer: EvalWriter;
  /** The newest state. */
  readonly state: () => SchedulingState;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const MIN_WAIT_MS = 60_000;
const WAIT_SPREAD_MS = 5 * 60_000;

/** Fails evaluations that reached the delivery limit, and retries them one to six minutes later. */
export class FailedEvalReaper {
  readonly #deps: FailedEvalReaperDeps;

  constructor(deps: FailedEvalReaperDeps) {
    this.#deps = deps;
  }

  /** Runs until the signal aborts or the broker is disabled. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && this.#deps.broker.isEnabled) {
      const delivery = await this.#dequeue(signal);
      if (delivery !== undefined) await this.#reap(delivery);
    }
  }

  /** Also returns `undefined` when the broker is disabled meanwhile. */
  #dequeue(signal: AbortSignal): Promise<Delivery | undefined> {
    return this.#deps.broker.dequeue([FAILED_QUEUE], { timeoutMs: 0, signal }).catch(() => undefined);
  }

  async #reap({ evaluation, token }: Delivery): Promise<void> {
    const { broker, writer, logger } = this.#deps;
    try {
      // Core evaluations exist only in the broker and are created periodically.
      if (evaluation.type !== CORE) await writer.writeEvaluations(this.#markFailed(evaluation));
      await broker.ack(evaluation.id, token);
    } catch (error) {
      // The broker delivers the evaluation again after the nack timeout.
      logger.error('failed to mark evaluation as failed', { eval_id: evaluation.id, error: errorMessage(error) });
    }
  }

  #markFailed(evaluation: Evaluation): readonly Evaluation[] {
    const { state, clock, random, logger } = this.#deps;
    const nowMs = clock.now();
    const failed: Evaluation = {
      ...evaluation,
      status: 'failed',
      statusDescription: `evaluation reached delivery limit (${DELIVERY_LIMIT})`,
      modifyTimeMs: nowMs,
    };
    logger.warn('evaluation reached delivery limit', { eval_id: evaluation.id, job_id: evaluation.jobId });
    if (state().job(evaluation.namespace, evaluation.jobId) === undefined) return [failed];
    const followUp = followUpEvaluation(evaluation, {
      id: random.uuid(),
      triggeredBy: 'failed-follow-up',
      waitMs: MIN_WAIT_MS + Math.floor(random.next() * WAIT_SPREAD_MS),
      nowMs,
    });
    return [{ ...failed, nextEval: followUp.id }, followUp];
  }
}

const CORE = '_core';
const DELIVERY_LIMIT = 3;
