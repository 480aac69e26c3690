import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { WakeableSleep } from '@steppe/runtime/internal';
import { causeOf, VaultRefusal } from '../connection/vault-api.js';
import { VAULT_METRICS } from '../metrics.js';
import type { HeldToken, TokenInput, TokenLife } from './token-life.js';
import { isLive, newTokenLife, tokenTransition, toRenew } from './token-life.js';
import type { TokenRequests } from './token-requests.js';

export interface TokenKeeperDeps {
  readonly requests: Pick<TokenRequests, 'login' | 'renew'>;
  /** Called when Vault has issued, extended or rejected the token. The next request waits for it. Never rejects. */
  readonly onToken: (token: HeldToken, earlier: HeldToken | undefined) => Promise<void>;
  readonly onFailure: (error: unknown) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/** Timers cannot wait for months. */
const MAX_SLEEP_MS = 24 * 3_600_000;
/** A renewal gets half of the token's remaining time within these limits, so that one lost request does not end it. */
const RENEWAL_TIMEOUT_MS = { min: 5_000, max: 60_000 };

/** Sends the requests that the life of a task's token calls for, and feeds their results back. */
export class TokenKeeper {
  readonly #mayExpire: boolean;
  readonly #deps: TokenKeeperDeps;
  readonly #sleep: WakeableSleep;
  readonly #stopped = new AbortController();
  #life: TokenLife;
  #lastCause = '';

  constructor(options: { readonly token: HeldToken | undefined; readonly mayExpire: boolean }, deps: TokenKeeperDeps) {
    this.#mayExpire = options.mayExpire;
    this.#deps = deps;
    this.#sleep = new WakeableSleep(deps);
    this.#life = newTokenLife(options.token);
    void this.#run(this.#stopped.signal);
  }

  get token(): HeldToken | undefined {
    return this.#life.token;
  }

  get isLive(): boolean {
    return isLive(this.#life, this.#deps.clock.monotonic());
  }

  /** Nothing is sent before the first call. */
  attend(kind: 'start' | 'resume'): void {
    this.#dispatch({ kind });
    this.#sleep.wake();
  }

  stop(): void {
    this.#stopped.abort();
    this.#sleep.wake();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const waitMs = Math.ceil(this.#life.dueMs - this.#deps.clock.monotonic());
      await (waitMs > 0 ? this.#sleep.wait(Math.min(waitMs, MAX_SLEEP_MS)) : this.#ask(signal));
    }
  }

  /** Never rejects. */
  async #ask(signal: AbortSignal): Promise<void> {
    const { onFailure, onToken, requests } = this.#deps;
    const earlier = this.token;
    const renewing = toRenew(this.#life);
    try {
      this.#dispatch(
        renewing === undefined
          ? { kind: 'loggedIn', ...(await requests.login(signal)) }
          : await this.#renew(renewing, signal),
      );
    } catch (error) {
      if (signal.aborted) return;
      this.#dispatch({ kind: 'failed' });
      this.#recordFailure(renewing === undefined ? 'login' : 'renewal', error);
      onFailure(error);
      return;
    }
    this.#lastCause = '';
    if (this.token !== undefined && !signal.aborted) await onToken(this.token, earlier);
  }

  async #renew(token: HeldToken, signal: AbortSignal): Promise<TokenInput> {
    const { clock, metrics, requests } = this.#deps;
    const { min, max } = RENEWAL_TIMEOUT_MS;
    const leftMs = token.expiresAtMs - clock.monotonic();
    const timeoutMs = leftMs > 0 ? Math.min(Math.max(leftMs / 2, min), max) : max;
    try {
      return { kind: 'renewed', ...(await requests.renew(token, { signal, timeoutMs })) };
    } catch (error) {
      if (!(error instanceof VaultRefusal) || (error.status !== 400 && error.status !== 403)) throw error;
      this.#recordFailure('renewal', error);
      metrics.incrCounter(VAULT_METRICS.renewalRefused, 1);
      if (error.summary.includes('invalid token')) return { kind: 'invalid' };
      return { kind: error.status === 403 ? 'denied' : 'unrenewable' };
    }
  }

  #recordFailure(request: 'login' | 'renewal', error: unknown): void {
    const { logger, metrics } = this.#deps;
    const cause = causeOf(error);
    const message = request === 'login' ? 'failed to log in to Vault' : 'failed to renew Vault token';
    logger[cause === this.#lastCause ? 'debug' : 'warn'](message, { error: cause });
    metrics.incrCounter(request === 'login' ? VAULT_METRICS.loginFailed : VAULT_METRICS.renewalFailed, 1);
    this.#lastCause = cause;
  }

  #dispatch(input: TokenInput): void {
    const { clock, random } = this.#deps;
    const context = { nowMs: clock.monotonic(), random: random.next(), mayExpire: this.#mayExpire };
    this.#life = tokenTransition(this.#life, input, context);
  }
}
