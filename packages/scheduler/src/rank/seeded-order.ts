/** Random numbers for one evaluation: the same on all servers with the same state, different for each evaluation. */
export class EvaluationRandom {
  #state: number;

  /** @param evalId - a UUID, of which the last eight bytes are used @param index - state index */
  constructor(evalId: string, index: number) {
    const digits = evalId.replaceAll('-', '').slice(-16);
    const high = Number.parseInt(digits.slice(0, 8), 16) || 0;
    const low = Number.parseInt(digits.slice(8), 16) || 0;
    this.#state = (high ^ low ^ Math.imul(index, 0x9e37_79b1)) >>> 0;
  }

  /** An integer from 0 up to but excluding `bound`. */
  below(bound: number): number {
    // Mulberry32: small, fast, and good enough to shuffle nodes.
    this.#state = (this.#state + 0x6d2b_79f5) >>> 0;
    let mixed = this.#state;
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * bound);
  }

  /** A generator whose numbers do not depend on how this one is used later. */
  fork(): EvaluationRandom {
    return new EvaluationRandom('', this.below(2 ** 32));
  }
}

/** A Fisher-Yates shuffle that goes only as far as it is read, so its cost does not depend on the number of items. */
export class LazyShuffle<T> {
  readonly #items: readonly T[];
  readonly #random: EvaluationRandom;
  readonly #drawn: T[] = [];
  /** Items that were swapped into the part that is not drawn yet, by position. */
  readonly #swapped = new Map<number, T>();

  constructor(items: readonly T[], random: EvaluationRandom) {
    this.#items = items;
    this.#random = random;
  }

  get length(): number {
    return this.#items.length;
  }

  /** @param position - less than {@link length} */
  at(position: number): T {
    const drawn = this.#drawn;
    while (drawn.length <= position) {
      const next = drawn.length;
      const chosen = next + this.#random.below(this.length - next);
      drawn.push(this.#undrawn(chosen));
      this.#swapped.set(chosen, this.#undrawn(next));
    }
    return drawn[position] as T;
  }

  #undrawn(position: number): T {
    return this.#swapped.get(position) ?? (this.#items[position] as T);
  }
}
