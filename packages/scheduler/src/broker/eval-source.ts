import type { Evaluation } from '@steppe/domain';

/** An evaluation delivered to one worker, with the token that proves that the worker holds it. */
export interface Delivery {
  readonly evaluation: Evaluation;
  readonly token: string;
  /** Lowest state index on which the evaluation may be scheduled. */
  readonly waitIndex: number;
}

export interface DequeueOptions {
  /** Maximum wait for an evaluation, in milliseconds. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** Replaces `timeoutMs` for a source that ends its wait when the signal aborts or the leader changes. @internal */
  readonly longPollMs?: number;
  /** Whether the worker gets an evaluation only while the leader's own workers are busy; default false. */
  readonly isStandby?: boolean;
  /** Lets a standby that has waited for long get `undefined` in place of an evaluation, so that it asks again. @internal */
  readonly isRemote?: boolean;
}

/** Source of evaluations for workers. Delivery is at-least-once: an evaluation not acked in time is delivered again. */
export interface EvalSource {
  /** Returns `undefined` on timeout or when the signal aborts. @throws BROKER_DISABLED */
  dequeue(types: readonly string[], options: DequeueOptions): Promise<Delivery | undefined>;
  /** Marks the evaluation as done. @throws EVAL_NOT_FOUND, EVAL_TOKEN_MISMATCH if another worker has it by now */
  ack(evalId: string, token: string): Promise<void>;
  /** Releases an unprocessed evaluation for redelivery. @throws as {@link ack} */
  nack(evalId: string, token: string): Promise<void>;
}
