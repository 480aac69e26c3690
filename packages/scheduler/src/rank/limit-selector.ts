export interface ChoiceOptions {
  /** Number of items to compare. */
  readonly limit: number;
  /** Items with this score or less are skipped at first. */
  readonly threshold: number;
  /** Maximum number of items to skip. */
  readonly maxSkipped: number;
}

/**
 * Selects the best of the first `limit` items; the first one wins a tie. A few low-scoring items do not count towards
 * the limit, and are compared last.
 */
export class LimitSelector<T> {
  readonly #options: ChoiceOptions;
  readonly #skipped: { readonly item: T; readonly score: number }[] = [];
  #compared = 0;
  #best: T | undefined;
  #bestScore = Number.NEGATIVE_INFINITY;

  constructor(options: ChoiceOptions) {
    this.#options = options;
  }

  /** Whether the limit is reached, so that no more items are needed. */
  get isOver(): boolean {
    return this.#compared >= this.#options.limit;
  }

  offer(item: T, score: number): void {
    const { threshold, maxSkipped } = this.#options;
    if (score <= threshold && this.#skipped.length < maxSkipped) this.#skipped.push({ item, score });
    else this.#compare(item, score);
  }

  /** Ends the selection. @returns `undefined` if nothing was offered */
  best(): T | undefined {
    for (const { item, score } of this.#skipped.splice(0)) this.#compare(item, score);
    return this.#best;
  }

  #compare(item: T, score: number): void {
    this.#compared += 1;
    if (this.#best !== undefined && score <= this.#bestScore) return;
    this.#best = item;
    this.#bestScore = score;
  }
}
