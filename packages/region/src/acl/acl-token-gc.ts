import type { AclToken } from '@steppe/domain';
import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { CLOCK_DOUBT_MS, ClockWatch, Duty } from '@steppe/runtime/internal';
import type { Leadership, StateStore } from '@steppe/state';
import { ACL_TOKENS, JOIN_TOKENS, ONE_TIME_TOKENS } from '@steppe/state/internal';
import { nanosecondsToMs } from '@steppe/values';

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
const ONE_TIME_LIFETIME_MS = 10 * 60_000;
const MAX_PER_PASS = 4_096;

/** Removes expired ACL tokens. Runs on the leader. */
export class AclTokenGc implements Startable {
  readonly name = 'acl-token-gc';
  readonly phase: Phase = 'work';
  readonly #options: AclTokenGcOptions;
  readonly #deps: AclTokenGcDeps;
  readonly #watch: ClockWatch;
  /** Monotonic. The server may have started with a clock that is ahead. */
  #doubtsUntilMs = Number.NEGATIVE_INFINITY;
  readonly #duties: readonly Duty[];

  constructor(options: AclTokenGcOptions, deps: AclTokenGcDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#watch = new ClockWatch(deps.clock);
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
      duty('outlived join tokens', TOKENS_INTERVAL_MS, () => this.#endJoinTokens()),
    ];
  }

  async start(): Promise<void> {
    this.#doubtsUntilMs = this.#deps.clock.monotonic() + Math.min(this.#options.thresholdMs, CLOCK_DOUBT_MS);
    for (const duty of this.#duties) duty.start();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#duties.map((duty) => duty.stop()));
  }

  /** @returns the number of tokens removed */
  async collectTokens(): Promise<number> {
    const { state } = this.#deps;
    const { value } = await state.transact((tx) => {
      let removed = 0;
      for (const token of tx.find(ACL_TOKENS, 'expiring', 'true')) {
        if (removed === MAX_PER_PASS) break;
        if (!this.#isGarbage(token)) continue;
        if (token.isGlobal && !this.#options.isAuthoritative) continue;
        if (tx.delete(ACL_TOKENS, token.accessorId)) removed += 1;
      }
      return removed;
    });
    return value;
  }

  /** @returns the number of tokens removed */
  async collectOneTime(): Promise<number> {
    const { state } = this.#deps;
    const { value } = await state.transact((tx) => {
      const expired = tx
        .rows(ONE_TIME_TOKENS)
        .filter((row) => this.#watch.ageMs(row, row.expiresAtMs - ONE_TIME_LIFETIME_MS) > ONE_TIME_LIFETIME_MS)
        .slice(0, MAX_PER_PASS);
      for (const { accessorId } of expired) tx.delete(ONE_TIME_TOKENS, accessorId);
      return expired.length;
    });
    return value;
  }

  /** Ends the join tokens from a clock that was ahead, once their lifetime has passed. @returns their number */
  async #endJoinTokens(): Promise<number> {
    const { state, clock } = this.#deps;
    const outlived = state
      .snapshot()
      .rows(JOIN_TOKENS)
      .filter((row) => this.#watch.ageMs(row, row.createdAtMs) > row.expiresAtMs - row.createdAtMs)
      .filter(({ expiresAtMs }) => expiresAtMs > clock.now());
    for (const { id } of outlived) {
      await state.transact((tx) => {
        const token = tx.get(JOIN_TOKENS, id);
        if (token !== undefined) tx.put(JOIN_TOKENS, { ...token, expiresAtMs: clock.now() });
      });
    }
    return outlived.length;
  }

  #isGarbage(token: AclToken): boolean {
    const { clock } = this.#deps;
    const createdMs = nanosecondsToMs(token.createTimeNs);
    const expiresMs = token.expirationTimeNs === undefined ? Infinity : nanosecondsToMs(token.expirationTimeNs);
    const ageMs = this.#watch.ageMs(token, createdMs);
    if (ageMs <= expiresMs - createdMs) return false;
    // A token from a clock that was ahead would keep working after its lifetime.
    if (expiresMs > clock.now()) return true;
    return ageMs >= this.#options.thresholdMs && clock.monotonic() >= this.#doubtsUntilMs;
  }
}
