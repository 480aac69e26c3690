import { apiError } from '@steppe/http';
import { awaitLeader, RPC_HOLD_MS } from '@steppe/region/internal';
import type { Clock } from '@steppe/runtime';
import { AbortScope, onAbort } from '@steppe/runtime/internal';
import type { Leader, Leadership } from '@steppe/state';
import { errorMessage, isSteppeError } from '@steppe/values';

/** Delay before an unreachable leader is tried again, unless leadership changes earlier. */
const RETRY_DELAY_MS = 500;

/**
 * Retries a single request that did not reach the leader. A dead leader is only detected when its lease expires, so
 * requests wait here until then, up to a total time limit.
 */
export class LeaderRetry {
  readonly #leadership: Leadership;
  readonly #clock: Clock;
  #deadline: number | undefined;

  constructor(leadership: Leadership, clock: Clock) {
    this.#leadership = leadership;
    this.#clock = clock;
  }

  /**
   * Returns the next leader to try, which may be the same one or this server.
   * @param failure - why the last attempt failed
   * @throws `failure` if the leader may have received the request, because it must not be executed twice
   * @throws LEADER_UNREACHABLE, NO_LEADER if the time limit is exceeded; nothing has been executed then
   */
  async next(failure: unknown, signal: AbortSignal): Promise<Leader> {
    if (!isUnsent(failure)) throw failure;
    const now = this.#clock.monotonic();
    this.#deadline ??= now + RPC_HOLD_MS;
    const leftMs = this.#deadline - now;
    if (leftMs <= 0) throw apiError('LEADER_UNREACHABLE', errorMessage(failure));
    await this.#waitForChange(Math.min(RETRY_DELAY_MS, leftMs), signal);
    const timeoutMs = Math.max(0, this.#deadline - this.#clock.monotonic());
    return awaitLeader(this.#leadership, { clock: this.#clock, timeoutMs, signal });
  }

  /** Resolves when leadership changes, when the caller disconnects, or after `ms`. */
  async #waitForChange(ms: number, signal: AbortSignal): Promise<void> {
    const wait = new AbortScope({ clock: this.#clock, timeoutMs: ms, signals: [signal] });
    const unlisten = this.#leadership.onDidChange(() => wait.abort());
    await new Promise((resolve) => void onAbort(wait.signal, resolve));
    unlisten();
  }
}

/** Whether a request was not sent at all. Errors that the other server reports about its own calls do not count. */
export const isUnsent = (error: unknown): boolean =>
  isSteppeError(error, 'RPC_UNREACHABLE') && 'wasSent' in error.detail && error.detail.wasSent === false;
