/** Runs an action one at a time. All requests made during a run share one further run. */
export class CoalescingRunner {
  readonly #action: () => Promise<void>;
  #current: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  /** @param action - must not reject */
  constructor(action: () => Promise<void>) {
    this.#action = action;
  }

  /** Resolves when a run that began after this call has ended. */
  request(): Promise<void> {
    this.#next ??= this.#current.then(() => {
      this.#current = this.#next as Promise<void>;
      this.#next = undefined;
      return this.#action();
    });
    return this.#next;
  }

  /** Resolves when all runs that have been requested have ended. */
  settled(): Promise<void> {
    return this.#next ?? this.#current;
  }
}
