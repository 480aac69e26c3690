import { isExpired } from '@steppe/acl';
import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { ACL_TOKENS, ONE_TIME_TOKENS, type Leadership, type StateStore } from '@steppe/state';
import { msToNanoseconds } from '@steppe/values';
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
  readonly #duties: readonly Duty[];

  constructor(options: AclTokenGcOptions, deps: AclTokenGcDeps) {
    this.#options = options;
    this.#deps = deps;
    const duty = (what: string, intervalMs: number, collect: () => Promise<number>): Duty => {
      const round = async (): Promise<void> => {
        const count = deps.leadership.isLeader ? await collect() : 0;
        if (count > 0) deps.logger.info('removed expired records', { what, count });
      };
      return new Duty({ task: `remove ${what}`, intervalMs, delayMs: intervalMs, round }, deps);
    };
    this.#duties = [
      duty('expired tokens', TOKENS_INTERVAL_MS, () => this.collectTokens()),
      duty('one-time tokens', ONE_TIME_INTERVAL_MS, () => this.collectOneTime()),
    ];
  }

  async start(): Promise<void> {
    for (const duty of this.#duties) duty.start();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#duties.map((duty) => duty.stop()));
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
}
