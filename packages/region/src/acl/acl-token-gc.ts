import { isExpired } from '@steppe/acl';
import type { Clock, Logger, Phase, Startable, Timer } from '@steppe/runtime';
import { ACL_TOKENS, ONE_TIME_TOKENS, type Leadership, type StateStore } from '@steppe/state';
import { errorMessage, msToNanoseconds } from '@steppe/values';
import { nowNs } from './acl-clock.js';

export interface AclTokenGcOptions {
  /** `server.acl_token_gc_threshold`, milliseconds: younger tokens are kept, even if expired. */
  readonly thresholdMs: number;
  /** Whether this region owns the global tokens. */
  readonly isAuthoritative: boolean;
}

export interface AclTokenGcDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

const TOKENS_INTERVAL_MS = 5 * 60_000;
const ONE_TIME_INTERVAL_MS = 10 * 60_000;
const MAX_PER_PASS = 4_096;

/** Removes expired ACL tokens. Runs on the leader. */
export class AclTokenGc implements Startable {
  readonly name = 'acl-token-gc';
  readonly phase: Phase = 'work';
  readonly #options: AclTokenGcOptions;
  readonly #deps: AclTokenGcDeps;
  #tickers: readonly Timer[] = [];

  constructor(options: AclTokenGcOptions, deps: AclTokenGcDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { clock } = this.#deps;
    this.#tickers = [
      clock.setTicker(TOKENS_INTERVAL_MS, () => void this.#runAsLeader('expired tokens', () => this.collectTokens())),
      clock.setTicker(
        ONE_TIME_INTERVAL_MS,
        () => void this.#runAsLeader('one-time tokens', () => this.collectOneTime()),
      ),
    ];
  }

  async stop(): Promise<void> {
    for (const ticker of this.#tickers) ticker.cancel();
  }

  /** @returns the number of tokens removed */
  async collectTokens(): Promise<number> {
    const { state, clock } = this.#deps;
    const now = nowNs(clock);
    const youngest = now - msToNanoseconds(this.#options.thresholdMs);
    const { value } = await state.transact((tx) => {
      let removed = 0;
      for (const token of tx.find(ACL_TOKENS, 'expiring', 'true')) {
        if (removed === MAX_PER_PASS) break;
        if (!isExpired(token, now) || token.createTimeNs > youngest) continue;
        if (token.isGlobal && !this.#options.isAuthoritative) continue;
        if (tx.delete(ACL_TOKENS, token.accessorId)) removed += 1;
      }
      return removed;
    });
    return value;
  }

  /** @returns the number of tokens removed */
  async collectOneTime(): Promise<number> {
    const { state, clock } = this.#deps;
    const now = clock.now();
    const { value } = await state.transact((tx) => {
      const expired = tx.rows(ONE_TIME_TOKENS).filter(({ expiresAtMs }) => expiresAtMs < now);
      for (const { accessorId } of expired) tx.delete(ONE_TIME_TOKENS, accessorId);
      return expired.length;
    });
    return value;
  }

  async #runAsLeader(what: string, collect: () => Promise<number>): Promise<void> {
    const { leadership, logger } = this.#deps;
    if (!leadership.isLeader) return;
    try {
      const removed = await collect();
      if (removed > 0) logger.info('removed expired records', { what, count: removed });
    } catch (error) {
      logger.warn('failed to remove expired records', { what, error: errorMessage(error) });
    }
  }
}
