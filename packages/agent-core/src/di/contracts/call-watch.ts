import type { SourcePositions } from '@steppe/profiling';
import { followStep, frameTitle, ownFrames } from '@steppe/profiling/internal';
import type { Clock, Logger, Timer } from '@steppe/runtime';
import { onAbort, type StackCall } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';

const WARN_AFTER_MS = 15_000;
const WARN_EVERY_MS = 600_000;
const LOGGED_FRAMES = 3;
/** How long a call may go on after its signal has aborted. */
export const GRACE_MS = 30_000;

export interface CallWatchDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly positions: SourcePositions;
  /** Whether a promise hook may be installed in the process, to find out where a call waits. */
  readonly mayTrace: boolean;
}

export interface CallLimit {
  /** Default: none. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The caller's deadline. When it aborts, the warning is logged at once, because the caller then stops waiting. */
  readonly deadline?: AbortSignal | undefined;
  /** How long the caller has asked it to wait. The warning and `timeoutMs` count from then. */
  readonly expectedMs?: number;
  /** Ends the message of the timeout. */
  readonly consequence?: () => string;
  /** Disposes of a result that comes after the timeout. */
  readonly discard?: (result: unknown) => Promise<unknown> | undefined;
}

/** Warns about slow calls of contributions, and fails those that exceed their limit. */
export class CallWatch {
  readonly #resolveDeps: () => CallWatchDeps;
  #deps: CallWatchDeps | undefined;
  /** For each call in progress, what cancels its timers. */
  readonly #watched = new Set<() => void>();
  /** By method, so that many tasks or frequent calls do not flood the log. */
  readonly #warnedAtMs = new Map<string, number>();
  readonly #called = new Set<string>();
  #isClosed = false;

  /** @param resolveDeps - called late, because added modules may replace the clock and the logger */
  constructor(resolveDeps: () => CallWatchDeps) {
    this.#resolveDeps = resolveDeps;
  }

  /**
   * Calls `step` and settles like its result, or rejects at the limit. The profile `goroutine` lists the call until it
   * ends.
   * @param call - the name of the call, such as `extension "acme": TaskDriver "vm": start()`
   */
  watch<T>(call: string, step: () => Promise<T>, limit: CallLimit): Promise<T> {
    if (this.#isClosed) return step();
    const { clock, mayTrace } = (this.#deps ??= this.#resolveDeps());
    const followed = followStep(call, step, mayTrace && this.#isSuspect(call, clock.monotonic()));
    const { result } = followed;
    const { timeoutMs, signal, deadline, expectedMs = 0, consequence } = limit;
    const startMs = clock.monotonic();
    return new Promise((resolve, reject) => {
      const deadlines: Timer[] = [];
      const failAfter = (ms: number, since: string): void => {
        const fail = (): void => {
          const problem = `${call} did not finish within ${formatDurationMs(ms)}${since}`;
          release();
          void this.#discardLate(call, result, limit);
          reject(new Error(problem + (consequence?.() ?? '')));
        };
        deadlines.push(clock.setTimer(ms, fail));
      };
      const warn = (): void => {
        warning = clock.setTimer(WARN_EVERY_MS, warn);
        this.#warn(call, startMs, followed.calls);
      };
      let warning = clock.setTimer(expectedMs + WARN_AFTER_MS, warn);
      if (timeoutMs !== undefined) failAfter(expectedMs + timeoutMs, '');
      const unsubscribe = onAbort(signal, () => failAfter(GRACE_MS, ' after its signal aborted'));
      const ignoreDeadline = onAbort(deadline, () => this.#warn(call, startMs, followed.calls));
      const release = (): void => {
        for (const timer of [warning, ...deadlines]) timer.cancel();
        unsubscribe();
        ignoreDeadline();
        this.#watched.delete(release);
      };
      this.#watched.add(release);
      void result.finally(release).then(resolve, reject);
    });
  }

  /** Cancels all timers, which would keep the process of a stopped agent alive. */
  close(): void {
    this.#isClosed = true;
    for (const release of this.#watched) release();
  }

  /**
   * Whether to trace a call. Tracing slows down all promises, so it is limited to the first call of a method, and to
   * calls after a recent warning.
   */
  #isSuspect(call: string, nowMs: number): boolean {
    const isFirst = !this.#called.has(call);
    this.#called.add(call);
    return isFirst || nowMs - (this.#warnedAtMs.get(call) ?? Number.NEGATIVE_INFINITY) < WARN_EVERY_MS;
  }

  #warn(call: string, startMs: number, calls: readonly StackCall[]): void {
    if (this.#deps === undefined) return;
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs - (this.#warnedAtMs.get(call) ?? Number.NEGATIVE_INFINITY) < WARN_EVERY_MS / 2) return;
    this.#warnedAtMs.set(call, nowMs);
    const waited = formatDurationMs(Math.round((nowMs - startMs) / 1_000) * 1_000);
    const { logger, positions } = this.#deps;
    const frames = ownFrames(calls.map((each) => positions.frameOf(each))).slice(0, LOGGED_FRAMES);
    const place = frames.length === 0 ? {} : { at: frames.map(frameTitle).join(' < ') };
    logger.warn('still waiting for a contribution', { call, waited, ...place });
  }

  async #discardLate(call: string, result: Promise<unknown>, { discard }: CallLimit): Promise<void> {
    const late = await result.catch(() => undefined);
    try {
      if (late !== undefined) await discard?.(late);
    } catch (error) {
      this.#deps?.logger.error('failed to clean up after a late result', { call, error: errorMessage(error) });
    }
  }
}
