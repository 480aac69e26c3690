import { UnexpectedResponse, type ApiClient, type VariableInput, type VariableLock } from '@steppe/api';
import type { Clock, Timer } from '@steppe/runtime';
import { onAbort, withDeadline, withSignals } from '@steppe/runtime/internal';
import { errorMessage, nanosecondsToMs, parseGoDuration } from '@steppe/values';
import type { LockDeadlines } from './lock-guard-program.js';

const VARIABLE = '/v1/var/{path}';

export interface LockSettings {
  readonly client: Pick<ApiClient, 'put'>;
  readonly clock: Pick<Clock, 'monotonic' | 'setTimer'>;
  /** The variable to lock. */
  readonly target: { readonly path: string; readonly namespace?: string | undefined };
  /** Consecutive failures of renewals that are tolerated. */
  readonly maxRetry: number;
}

const RETRY_MS = 1_000;

// In TTLs after the last successful request was sent. The servers keep a lock for two TTLs after they received it.
const RENEW_AFTER = 0.5;
const TERM_AFTER = 1.6;
const KILL_AFTER = 1.9;
/** In TTLs: how long a renewal may be pending before a second one is sent in parallel. */
const OVERLAP_AFTER = 0.1;

const isLocked = (error: unknown): boolean => error instanceof UnexpectedResponse && error.status === 409;

const isTransient = (error: unknown): boolean =>
  !(error instanceof UnexpectedResponse) || error.status >= 500 || error.status === 408 || error.status === 429;

/**
 * Locks a variable.
 * @param body - the new content of the variable
 * @param signal - aborts the request
 * @returns the lock; `undefined` if it is already held, or after an abort
 */
export async function tryLock(
  settings: LockSettings,
  body: VariableInput,
  signal?: AbortSignal,
): Promise<HeldLock | undefined> {
  const { client, clock, target } = settings;
  const sentAtMs = clock.monotonic();
  try {
    const { Lock: lock } = await client.put(VARIABLE, { ...target, 'lock-acquire': '' }, body, {
      signal,
    });
    return lock && new HeldLock(settings, lock, sentAtMs);
  } catch (error) {
    if (isLocked(error) || signal?.aborted === true) return undefined;
    throw error;
  }
}

/** A lock that this process holds. */
export class HeldLock {
  readonly #settings: LockSettings;
  readonly #body: VariableInput;
  readonly #ttlMs: number;
  /** When the latest successful request was sent. Its response may have been delayed arbitrarily. */
  #confirmedAtMs: number;

  constructor(settings: LockSettings, lock: VariableLock, sentAtMs: number) {
    this.#settings = settings;
    this.#body = { Lock: { ID: lock.ID } };
    this.#ttlMs = nanosecondsToMs(parseGoDuration(lock.TTL));
    this.#confirmedAtMs = sentAtMs;
  }

  get deadlines(): LockDeadlines {
    return { termAtMs: this.#after(TERM_AFTER), killAtMs: this.#after(KILL_AFTER) };
  }

  /** Renews the lock if the response to its acquisition was slow. @returns why the lock is lost; `undefined` if it is not */
  async confirm(interrupted: AbortSignal): Promise<string | undefined> {
    const nowMs = this.#settings.clock.monotonic();
    if (nowMs < this.#after(RENEW_AFTER)) return undefined;
    // No command runs yet, so only the servers decide whether it is too late.
    const giveUpAtMs = nowMs + TERM_AFTER * this.#ttlMs;
    return withSignals([interrupted], (signal, scope) =>
      this.#renew(
        signal,
        () => scope.abort(),
        () => giveUpAtMs,
      ),
    );
  }

  /** Renews the lock until the signal aborts. @returns why the lock is lost; `undefined` after an abort */
  keep(signal: AbortSignal, onRenewed: (deadlines: LockDeadlines) => void): Promise<string | undefined> {
    return this.#renew(
      signal,
      () => onRenewed(this.deadlines),
      () => this.deadlines.termAtMs,
    );
  }

  /** Waits no longer than the lock would last anyway. */
  async release(): Promise<void> {
    const reason = (): Error => new Error('timed out releasing the lock');
    await withDeadline({ clock: this.#settings.clock, timeoutMs: 2 * this.#ttlMs, reason }, (signal) =>
      this.#send('lock-release', signal),
    );
  }

  async #renew(signal: AbortSignal, onRenewed: () => void, giveUpAtMs: () => number): Promise<string | undefined> {
    if (signal.aborted) return undefined;
    const { clock, maxRetry } = this.#settings;
    // One controller per request, because Node.js warns about more than ten listeners on a signal.
    const requests = new Set<AbortController>();
    let timer: Timer | undefined;
    let failures = 0;
    let problem = 'no answer';
    const abortRequests = (): void => {
      for (const request of requests) request.abort();
      requests.clear();
    };
    return new Promise((resolve) => {
      const finish = (reason?: string): void => {
        timer?.cancel();
        abortRequests();
        unsubscribe();
        resolve(reason);
      };
      const attemptAt = (atMs: number): void => {
        timer?.cancel();
        timer = clock.setTimer(Math.max(0, Math.min(atMs, giveUpAtMs()) - clock.monotonic()), () => void attempt());
      };
      const attempt = async (): Promise<void> => {
        const sentAtMs = clock.monotonic();
        if (sentAtMs >= giveUpAtMs()) return finish(`it was not renewed in time: ${problem}`);
        const own = new AbortController();
        requests.add(own);
        attemptAt(sentAtMs + OVERLAP_AFTER * this.#ttlMs);
        try {
          await this.#send('lock-renew', own.signal);
        } catch (error) {
          if (own.signal.aborted) return undefined;
          failures += 1;
          problem = errorMessage(error);
          return isTransient(error) && failures <= maxRetry ? attemptAt(clock.monotonic() + RETRY_MS) : finish(problem);
        }
        if (own.signal.aborted) return undefined;
        // Aborts the requests that are still pending.
        abortRequests();
        [failures, problem, this.#confirmedAtMs] = [0, 'no answer', sentAtMs];
        attemptAt(this.#after(RENEW_AFTER));
        return onRenewed();
      };
      const unsubscribe = onAbort(signal, () => finish());
      attemptAt(this.#after(RENEW_AFTER));
    });
  }

  #after(ttls: number): number {
    return this.#confirmedAtMs + ttls * this.#ttlMs;
  }

  async #send(operation: 'lock-renew' | 'lock-release', signal: AbortSignal): Promise<void> {
    const { client, target } = this.#settings;
    await client.put(VARIABLE, { ...target, [operation]: '' }, this.#body, { signal });
  }
}
