import type { Clock, Timer } from '@steppe/runtime';
import type { WorkContext } from './options.js';

export type Outcome<Result> =
  | { readonly kind: 'completed'; readonly result: Result }
  /** `abandoned`: the handler was aborted, and is still running. */
  | { readonly kind: 'failed' | 'aborted' | 'abandoned'; readonly error: unknown };

/** Reads the controller's signal only on demand, because Node.js creates it then, and that is slow. */
class LazyContext implements WorkContext {
  readonly attempt: number;
  readonly #aborting: AbortController;

  constructor(attempt: number, aborting: AbortController) {
    this.attempt = attempt;
    this.#aborting = aborting;
  }

  get signal(): AbortSignal {
    return this.#aborting.signal;
  }
}

/** One call of a handler. */
export class WorkAttempt<Result> {
  readonly #aborting = new AbortController();
  #aborted: { readonly error: unknown; readonly grace: Timer } | undefined;
  #end: ((outcome: Outcome<Result>) => void) | undefined;

  /** Never rejects. @param attempt - counts from 1 */
  run(attempt: number, handle: (context: WorkContext) => Result | PromiseLike<Result>): Promise<Outcome<Result>> {
    return new Promise((resolve) => {
      this.#end = resolve;
      void this.#call(handle, new LazyContext(attempt, this.#aborting));
    });
  }

  /**
   * Fails the attempt, whatever its handler returns. It ends with the handler, or after the grace period.
   * @returns false if it was aborted or had ended before
   */
  abort(error: unknown, clock: Clock, graceMs: number): boolean {
    if (this.#end === undefined || this.#aborted !== undefined) return false;
    this.#aborted = { error, grace: clock.setTimer(graceMs, () => this.#finish({ kind: 'abandoned', error })) };
    this.#aborting.abort(error);
    return true;
  }

  async #call(handle: (context: WorkContext) => Result | PromiseLike<Result>, context: WorkContext): Promise<void> {
    let outcome: Outcome<Result>;
    try {
      outcome = { kind: 'completed', result: await handle(context) };
    } catch (error) {
      outcome = { kind: 'failed', error };
    }
    this.#finish(this.#aborted === undefined ? outcome : { kind: 'aborted', error: this.#aborted.error });
  }

  #finish(outcome: Outcome<Result>): void {
    this.#aborted?.grace.cancel();
    this.#end?.(outcome);
    this.#end = undefined;
  }
}
