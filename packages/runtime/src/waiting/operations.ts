import { AbortScope } from './abort-scope.js';

/** The running operations of a service, which end when it closes. */
export class Operations {
  readonly #running = new Map<AbortScope, Promise<unknown>>();
  #closedWith: Error | undefined;

  /**
   * Runs `work` with a signal that aborts with `signal` or on {@link close}.
   * @throws the reason of either without starting, if that has happened already
   */
  async run<T>(signal: AbortSignal | undefined, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    if (this.#closedWith !== undefined) throw this.#closedWith;
    signal?.throwIfAborted();
    const scope = new AbortScope({ signals: [signal] });
    try {
      const result = work(scope.signal);
      this.#running.set(scope, result);
      return await result;
    } finally {
      this.#running.delete(scope);
      scope.release();
    }
  }

  /** Aborts all operations and refuses new ones. Resolves when they have ended. */
  async close(reason: Error): Promise<void> {
    this.#closedWith ??= reason;
    for (const scope of this.#running.keys()) scope.abort(reason);
    await Promise.allSettled(this.#running.values());
  }
}
