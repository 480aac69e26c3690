/**
 * Admits one expensive task per event loop iteration. Otherwise, a burst of requests would block everything else until
 * all of them are done.
 */
export class EventLoopQueue {
  #last: Promise<void> | undefined;

  /** Returns `undefined` for the first task of this iteration, or else a promise that resolves in a later one. */
  next(): Promise<void> | undefined {
    const before = this.#last;
    const last: Promise<void> = this.#iterationAfter(before, () => this.#last === last);
    this.#last = last;
    return before;
  }

  async #iterationAfter(before: Promise<void> | undefined, isLast: () => boolean): Promise<void> {
    await before;
    await new Promise((resolve) => setImmediate(resolve));
    if (isLast()) this.#last = undefined;
  }
}
