import type { Evaluation } from '@steppe/domain';
import { isTerminalEvaluation } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { BlockedEvals } from '../blocked/blocked-evals.js';
import type { EvalBroker } from '../broker/eval-broker.js';
import type { EvalWriter } from './scheduling-store.js';

export interface CancelReaperDeps {
  readonly broker: EvalBroker;
  readonly blocked: BlockedEvals;
  readonly writer: EvalWriter;
  /** The evaluation as it is in the state now. */
  readonly current: (id: string) => Evaluation | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Maximum number of evaluations per write. */
const BATCH = 728;

/**
 * Cancels evaluations that newer ones have made obsolete: those that were pending behind them, and duplicate blocked
 * evaluations of the same job.
 */
export class CancelReaper {
  readonly #deps: CancelReaperDeps;
  #pending: readonly Evaluation[] = [];
  #running: Promise<void> | undefined;
  #isAskedAgain = false;

  constructor(deps: CancelReaperDeps) {
    this.#deps = deps;
  }

  /** Writes all cancelable evaluations, including those added meanwhile. Never rejects. */
  reap(): Promise<void> {
    this.#isAskedAgain = true;
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Forgets evaluations that could not be written; the new leader finds them in the state. */
  clear(): void {
    this.#pending = [];
  }

  async #run(): Promise<void> {
    while (this.#isAskedAgain) {
      this.#isAskedAgain = false;
      try {
        for (let batch = this.#take(); batch.length > 0; batch = this.#take()) {
          this.#pending = batch;
          await this.#write(batch);
          this.#pending = [];
        }
      } catch (error) {
        // The next run retries them.
        this.#deps.logger.error('failed to cancel evaluations', { error: errorMessage(error) });
        return;
      }
    }
  }

  /** Skips evaluations that are already terminal because their job was purged. */
  async #write(batch: readonly Evaluation[]): Promise<void> {
    const { writer, current } = this.#deps;
    const open = batch.filter(({ id }) => {
      const now = current(id);
      return now !== undefined && !isTerminalEvaluation(now);
    });
    if (open.length > 0) await writer.writeEvaluations(open);
  }

  #take(): readonly Evaluation[] {
    if (this.#pending.length > 0) return this.#pending;
    const { broker, blocked, clock } = this.#deps;
    const modifyTimeMs = clock.now();
    const overtaken = broker.takeCancelable(BATCH).map((evaluation) => ({
      ...evaluation,
      status: 'canceled',
      statusDescription: 'canceled after more recent eval was processed',
      modifyTimeMs,
    }));
    if (overtaken.length > 0) return overtaken;
    return blocked.takeDuplicates(BATCH).map((evaluation) => ({
      ...evaluation,
      status: 'canceled',
      statusDescription: `existing blocked evaluation exists for job "${evaluation.jobId}"`,
      modifyTimeMs,
    }));
  }
}
