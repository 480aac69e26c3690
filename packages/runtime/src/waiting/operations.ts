/** The running operations of a service, which end when it closes. */
export class Operations {
  readonly #running = new Map<AbortController, Promise<unknown>>();
  #closedWith: Error | undefined;

  /**
   * Runs `work` with a signal that aborts with `signal` or on {@link close}.
   * @throws the reason of either without starting, if that has happened already
   */
  async run<T>(signal: AbortSignal | undefined, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    if (this.#closedWith !== undefined) throw this.#closedWith;
    signal?.throwIfAborted();
    // Not `AbortSignal.any`, which in Node.js 20 keeps an entry for each operation on a long-lived signal.
    const controller = new AbortController();
    const abort = (): void => controller.abort(signal?.reason);
    signal?.addEventListener('abort', abort, { once: true });
    try {
      const result = work(controller.signal);
      this.#running.set(controller, result);
      return await result;
    } finally {
      this.#running.delete(controller);
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Aborts all operations and refuses new ones. Resolves when they have ended. */
  async close(reason: Error): Promise<void> {
    this.#closedWith ??= reason;
    for (const controller of this.#running.keys()) controller.abort(reason);
    await Promise.allSettled(this.#running.values());
  }
}
