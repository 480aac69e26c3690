/**
 * Spreads work that takes some milliseconds over the rounds of the event loop, one piece in each. Many requests can
 * arrive in one round, and everything else would have to wait for all of them.
 */
export class LoopTurns {
  #last: Promise<void> | undefined;

  /** Returns `undefined` if this is the first piece of work in this round, or else resolves in a later one. */
  next(): Promise<void> | undefined {
    const before = this.#last;
    const last: Promise<void> = this.#roundAfter(before, () => this.#last === last);
    this.#last = last;
    return before;
  }

  async #roundAfter(before: Promise<void> | undefined, isLast: () => boolean): Promise<void> {
    await before;
    await new Promise((resolve) => setImmediate(resolve));
    if (isLast()) this.#last = undefined;
  }
}
