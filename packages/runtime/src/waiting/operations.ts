import { SystemClock } from '../clock/system-clock.js';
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

  /**
   * Refuses new operations, and aborts the running ones. Resolves when they have ended.
   * @param graceMs - how long they may run on before they are aborted, in real time
   */
  async close(reason: Error, graceMs = 0): Promise<void> {
    this.#closedWith ??= reason;
    const abort = (): void => this.#running.forEach((_, scope) => scope.abort(reason));
    const deadline = graceMs > 0 ? new SystemClock().setTimer(graceMs, abort) : undefined;
    if (deadline === undefined) abort();
    await Promise.allSettled(this.#running.values());
    deadline?.cancel();
  }
}
