import type { Clock, Timer } from '../clock/clock.js';

/** Signals to follow. Missing ones are ignored. */
type Signals = readonly (AbortSignal | undefined)[];

export interface Deadline {
  readonly clock: Pick<Clock, 'setTimer'>;
  /** `Infinity` for none. */
  readonly timeoutMs: number;
  /** Creates the abort reason; default: a `TimeoutError` that names the timeout. */
  readonly reason?: () => unknown;
  readonly signals?: Signals;
}

interface Subscribers {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

/** Subscribers share one listener per signal, because Node.js searches listeners linearly and warns above ten. */
const subscribers = new WeakMap<AbortSignal, Subscribers>();

/** Calls `callback` when the signal aborts, or at once if it has. @returns a function that unsubscribes */
export function onAbort(signal: AbortSignal | undefined, callback: (reason: unknown) => void): () => void {
  if (signal === undefined) return () => undefined;
  const notify = (): void => callback(signal.reason);
  if (signal.aborted) {
    notify();
    return () => undefined;
  }
  const { callbacks, listener } = subscribers.get(signal) ?? createSubscribers(signal);
  if (callbacks.size === 0) signal.addEventListener('abort', listener, { once: true });
  callbacks.add(notify);
  return () => {
    if (callbacks.delete(notify) && callbacks.size === 0) signal.removeEventListener('abort', listener);
  };
}

function createSubscribers(signal: AbortSignal): Subscribers {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    for (const callback of callbacks) callback();
    callbacks.clear();
  };
  subscribers.set(signal, { callbacks, listener });
  return { callbacks, listener };
}

/**
 * An abort controller that also aborts with other signals, and at a deadline. Unlike `AbortSignal.any`, it leaves nothing
 * on those signals once it is aborted or released, so its owner must do one of the two.
 */
export class AbortScope {
  readonly #controller = new AbortController();
  readonly #subscriptions: (() => void)[] = [];
  #timer: Timer | undefined;
  #isExpired = false;

  constructor(options: Deadline | { readonly signals: Signals }) {
    for (const signal of options.signals ?? []) {
      this.#subscriptions.push(onAbort(signal, (reason) => this.abort(reason)));
      if (this.signal.aborted) return;
    }
    if ('timeoutMs' in options) this.setDeadline(options);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Whether the deadline caused the abort. */
  get isExpired(): boolean {
    return this.#isExpired;
  }

  /** Replaces the deadline, counting from now. */
  setDeadline({ clock, timeoutMs, reason }: Omit<Deadline, 'signals'>): void {
    this.clearDeadline();
    if (this.signal.aborted || timeoutMs === Number.POSITIVE_INFINITY) return;
    this.#timer = clock.setTimer(Math.max(timeoutMs, 0), () => {
      this.#isExpired = true;
      this.abort(reason?.() ?? new TimeoutError(`timed out after ${Math.round(timeoutMs)} ms`));
    });
  }

  clearDeadline(): void {
    this.#timer?.cancel();
  }

  abort(reason?: unknown): void {
    this.release();
    this.#controller.abort(reason);
  }

  /** Cancels the deadline and stops following the signals, without aborting. */
  release(): void {
    this.clearDeadline();
    for (const unsubscribe of this.#subscriptions.splice(0)) unsubscribe();
  }
}

class TimeoutError extends Error {
  override readonly name = 'TimeoutError';
}

type ScopedWork<T> = (signal: AbortSignal, scope: AbortScope) => T | PromiseLike<T>;

/** Runs `work` with a signal that aborts at the deadline, and waits for it. See {@link raceDeadline} for work that may ignore it. */
export const withDeadline = <T>(deadline: Deadline, work: ScopedWork<T>): Promise<T> =>
  runInScope(new AbortScope(deadline), work);

/** Like {@link withDeadline}, but rejects with the abort reason at once, and does not start `work` after an abort. */
export const raceDeadline = <T>(deadline: Deadline, work: ScopedWork<T>): Promise<T> =>
  withDeadline(deadline, (signal, scope) => {
    signal.throwIfAborted();
    return abortable(work(signal, scope), signal);
  });

/** Runs `work` with a signal that aborts with any of `signals`, and waits for it. */
export const withSignals = <T>(signals: Signals, work: ScopedWork<T>): Promise<T> =>
  runInScope(new AbortScope({ signals }), work);

async function runInScope<T>(scope: AbortScope, work: ScopedWork<T>): Promise<T> {
  try {
    return await work(scope.signal, scope);
  } finally {
    scope.release();
  }
}

/**
 * Settles like `result`, or rejects with the signal's reason as soon as it aborts. A pending `result` retains each call, so
 * do not call this repeatedly with one long-lived promise.
 */
export function abortable<T>(result: T | PromiseLike<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const unsubscribe = onAbort(signal, reject);
    void Promise.resolve(result).then(resolve, reject).then(unsubscribe);
  });
}
