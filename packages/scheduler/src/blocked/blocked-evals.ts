import type { Evaluation } from '@steppe/domain';
import type { Clock, Timer } from '@steppe/runtime';
import { BlockedSet, type Blocked } from './blocked-set.js';
import { UnblockIndexes } from './unblock-indexes.js';

export interface BlockedEvalsDeps {
  readonly clock: Clock;
  /** Receives evaluations that may now be placeable, with the token they were blocked with. */
  readonly enqueue: (evaluation: Evaluation, token: string) => void;
}

export interface BlockedStats {
  readonly blocked: number;
  readonly escaped: number;
  readonly quotaLimit: number;
}

const PRUNE_INTERVAL_MS = 5 * 60_000;
const MAX_AGE_MS = 15 * 60_000;
const RETRY_TRIGGER = 'max-plan-attempts';

/**
 * Evaluations that found no capacity, kept in the leader's memory until something changes that could provide some. One
 * is kept per job, or per node for system jobs; the others are duplicates to be canceled.
 *
 * Differs from Nomad: evaluations of system jobs are kept per node, so that one full node does not hide another.
 */
export class BlockedEvals {
  readonly #deps: BlockedEvalsDeps;
  readonly #blocked = new BlockedSet();
  readonly #memory = new UnblockIndexes();
  #duplicates: Evaluation[] = [];
  #enabled = false;
  #pruning: Timer | undefined;

  constructor(deps: BlockedEvalsDeps) {
    this.#deps = deps;
  }

  /** Only the leader enables this. Disabling drops everything. */
  setEnabled(enabled: boolean): void {
    if (enabled === this.#enabled) return;
    this.#enabled = enabled;
    this.#pruning?.cancel();
    this.#pruning = enabled
      ? this.#deps.clock.setTicker(PRUNE_INTERVAL_MS, () =>
          this.#memory.prune(this.#deps.clock.monotonic() - MAX_AGE_MS),
        )
      : undefined;
    this.#blocked.clear();
    this.#memory.clear();
    this.#duplicates = [];
  }

  /**
   * Keeps an evaluation, or enqueues it at once if capacity became available after its snapshot.
   * @param token - delivery token, or empty
   */
  block(evaluation: Evaluation, token = ''): void {
    if (!this.#enabled) return;
    const known = this.#blocked.rivalOf(evaluation);
    if (known !== undefined && known.id !== evaluation.id) {
      if (ageOf(known) > ageOf(evaluation)) {
        this.#duplicates.push(evaluation);
        return;
      }
      this.#duplicates.push(known);
      this.#blocked.delete(known);
    }
    if (this.#memory.hasMissed(evaluation)) {
      this.#blocked.delete(evaluation);
      this.#deps.enqueue(evaluation, token);
    } else this.#blocked.set({ evaluation, token });
  }

  /** Handles new or freed capacity on nodes of a computed class. @param index - state index of the change */
  unblockClass(computedClass: string, index: number): void {
    this.#note('class', computedClass, index);
    this.#release(this.#blocked.takeForClass(computedClass));
  }

  unblockResource(id: string, index: number): void {
    this.#note('resource', id, index);
    this.#release(this.#blocked.take(({ missingNonNodeResources }) => missingNonNodeResources.includes(id)));
  }

  /** Handles freed capacity on one node, for system jobs blocked on that node. */
  unblockNode(nodeId: string): void {
    this.#release(this.#blocked.takeOfNode(nodeId));
  }

  /** Retries evaluations that were blocked only by plan conflicts. */
  unblockFailed(): void {
    this.#release(this.#blocked.take(({ triggeredBy }) => triggeredBy === RETRY_TRIGGER));
  }

  /** Stops tracking the evaluations of a job that needs no more capacity. @returns the removed evaluations */
  untrack(namespace: string, jobId: string): readonly Evaluation[] {
    return this.#blocked.takeOfJob({ namespace, jobId }).map(({ evaluation }) => evaluation);
  }

  /** Like {@link untrack}, and has them canceled, so that none stays blocked without being retried. @internal */
  discard(namespace: string, jobId: string): void {
    for (const evaluation of this.untrack(namespace, jobId)) this.#duplicates.push(evaluation);
  }

  /** Takes up to `count` of the duplicates found so far. */
  takeDuplicates(count: number): readonly Evaluation[] {
    return this.#duplicates.splice(0, count);
  }

  stats(): BlockedStats {
    let escaped = 0;
    let quotaLimit = 0;
    for (const { evaluation } of this.#blocked.values()) {
      if (evaluation.escapedComputedClass) escaped += 1;
      if (evaluation.quotaLimitReached !== '') quotaLimit += 1;
    }
    return { blocked: this.#blocked.size, escaped, quotaLimit };
  }

  #note(kind: 'class' | 'resource', id: string, index: number): void {
    if (this.#enabled) this.#memory.note(kind, id, { index, atMs: this.#deps.clock.monotonic() });
  }

  #release(taken: readonly Blocked[]): void {
    for (const { evaluation, token } of taken) this.#deps.enqueue(evaluation, token);
  }
}

const ageOf = ({ createIndex, snapshotIndex }: Evaluation): number => Math.max(createIndex, snapshotIndex);
