import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { WakeableSleep } from '@steppe/runtime/internal';
import { causeOf, VaultRefusal } from '../connection/vault-api.js';
import { VAULT_METRICS } from '../metrics.js';
import {
  isLive,
  newTokenLife,
  tokenTransition,
  TOLERANCE_MS,
  toRenew,
  type HeldToken,
  type TokenInput,
  type TokenLife,
} from './token-life.js';
import type { TokenRequests } from './token-requests.js';

export interface TokenKeeperDeps {
  readonly requests: Pick<TokenRequests, 'login' | 'renew' | 'lookUp'>;
  /** Called when Vault has issued, extended or rejected the token. The next request waits for it. Never rejects. */
  readonly onToken: (token: HeldToken, earlier: HeldToken | undefined) => Promise<void>;
  readonly onFailure: (error: unknown) => void;
  /** Called when a check has not changed what is known about the token. */
  readonly onChecked: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/** Timers cannot wait for months. */
const MAX_SLEEP_MS = 24 * 3_600_000;
/** A renewal gets half of the token's remaining time within these limits, so that one lost request does not end it. */
const RENEWAL_TIMEOUT_MS = { min: 5_000, max: 60_000 };
/** Minimum time between the checks that denied requests cause. */
const DOUBT_GAP_MS = 5_000;
const NEVER = Number.POSITIVE_INFINITY;

/** Sends the requests that the life of a task's token calls for, and feeds their results back. */
export class TokenKeeper {
  readonly #mayExpire: boolean;
  readonly #deps: TokenKeeperDeps;
  readonly #sleep: WakeableSleep;
  readonly #stopped = new AbortController();
  #life: TokenLife;
  #lastCause = '';
  /** When the token is checked ahead of its schedule. */
  #checkMs = NEVER;
  /** When the latest check for a denied request was due. */
  #doubtMs = -NEVER;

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

  /** Asks Vault at once whether it still accepts the token. A request that is under way counts. */
  check(): void {
    this.#checkAt(this.#deps.clock.monotonic());
  }

  /** Like `check`, at a limited rate. A token that may expire is not replaced for a running task. */
  doubt(): void {
    if (this.#checkMs !== NEVER || this.token?.plan === 'keep') return;
    this.#doubtMs = Math.max(this.#deps.clock.monotonic(), this.#doubtMs + DOUBT_GAP_MS);
    this.#checkAt(this.#doubtMs);
  }

  /** See `VaultSession.replaceIfEnding`. */
  replaceIfEnding(withinMs: number): number {
    const { token } = this;
    if (token?.plan !== 'keep' && token?.plan !== 'replace') return 0;
    const leftMs = Math.max(token.expiresAtMs - this.#deps.clock.monotonic(), 0);
    if (leftMs > withinMs + TOLERANCE_MS) return 0;
    this.#dispatch({ kind: 'needed' });
    this.#sleep.wake();
    return leftMs;
  }

  stop(): void {
    this.#stopped.abort();
    this.#sleep.wake();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const nowMs = this.#deps.clock.monotonic();
      const waitMs = Math.ceil(Math.min(this.#life.dueMs, this.#checkMs) - nowMs);
      if (waitMs > 0) await this.#sleep.wait(Math.min(waitMs, MAX_SLEEP_MS));
      else if (this.#life.dueMs <= nowMs || toRenew(this.#life) !== undefined) await this.#ask(signal);
      else await this.#lookUp(signal);
    }
  }

  #checkAt(dueMs: number): void {
    this.#checkMs = dueMs;
    this.#sleep.wake();
  }

  /** Checks a token that is not renewed. Never rejects. */
  async #lookUp(signal: AbortSignal): Promise<void> {
    const { onChecked, onToken, requests } = this.#deps;
    const earlier = this.token;
    // A plain denial proves nothing here: the token may lack the permission to look itself up.
    const isRevoked =
      earlier !== undefined &&
      this.isLive &&
      (await requests.lookUp(earlier, signal).then(() => false, isInvalidToken));
    this.#checkMs = NEVER;
    if (signal.aborted) return;
    if (!isRevoked) return onChecked();
    this.#dispatch({ kind: 'invalid' });
    await onToken({ ...earlier, plan: 'invalid' }, earlier);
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
    } finally {
      this.#checkMs = NEVER;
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
      if (isInvalidToken(error)) return { kind: 'invalid' };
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

const isInvalidToken = (error: unknown): boolean =>
  error instanceof VaultRefusal && error.summary.includes('invalid token');
