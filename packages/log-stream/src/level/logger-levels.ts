import type { Clock, LogLevel, Timer } from '@steppe/runtime';
import { logStreamError } from '../errors.js';
import { NOBODY, rankOf } from '../record/log-level.js';

const MAX_OVERRIDES = 64;
const MAX_NAME_LENGTH = 128;

/** A temporary level for a logger. */
export interface LoggerLevel {
  /** The name of the logger, which includes its descendants; empty for every logger. */
  readonly logger: string;
  readonly level: LogLevel;
  /** Unix milliseconds. */
  readonly expiresAt: number;
}

/** Temporary overrides of the agent's own threshold. */
export class LoggerLevels {
  readonly #clock: Clock;
  readonly #onChange: () => void;
  readonly #levels = new Map<string, LoggerLevel & { readonly rank: number; readonly timer: Timer }>();
  /** Cached results for the loggers looked up since the last change. */
  readonly #ranks = new Map<string, number | undefined>();
  #lowestRank = NOBODY;

  constructor({ clock, onChange }: { readonly clock: Clock; readonly onChange: () => void }) {
    this.#clock = clock;
    this.#onChange = onChange;
  }

  /** The lowest level of all overrides; above every record's rank if there are none. */
  get lowestRank(): number {
    return this.#lowestRank;
  }

  list(): readonly LoggerLevel[] {
    return [...this.#levels.values()]
      .map(({ logger, level, expiresAt }) => ({ logger, level, expiresAt }))
      .toSorted((a, b) => (a.logger < b.logger ? -1 : 1));
  }

  /** Sets the level of a logger, replacing an earlier one. @throws LOGGER_LEVELS_FULL, LOGGER_NAME_INVALID */
  set(logger: string, level: LogLevel, ms: number): LoggerLevel {
    if (logger.length > MAX_NAME_LENGTH || /[^\x21-\x7e]/.test(logger)) {
      throw logStreamError({ code: 'LOGGER_NAME_INVALID', logger }, `invalid logger name: ${JSON.stringify(logger)}`);
    }
    if (!this.#levels.has(logger) && this.#levels.size >= MAX_OVERRIDES) {
      throw logStreamError(
        { code: 'LOGGER_LEVELS_FULL', limit: MAX_OVERRIDES },
        `too many log level overrides: the limit is ${MAX_OVERRIDES} loggers`,
      );
    }
    this.#levels.get(logger)?.timer.cancel();
    const timer = this.#clock.setTimer(ms, () => this.clear(logger));
    const made = { logger, level, expiresAt: this.#clock.now() + ms };
    this.#levels.set(logger, { ...made, rank: rankOf(level), timer });
    this.#resetRanks();
    return made;
  }

  /** Removes an override early. @returns whether there was one */
  clear(logger: string): boolean {
    this.#levels.get(logger)?.timer.cancel();
    const was = this.#levels.delete(logger);
    if (was) this.#resetRanks();
    return was;
  }

  /** The rank of the override with the longest name that matches a logger, if any. */
  rankFor(name: string): number | undefined {
    if (this.#levels.size === 0) return undefined;
    if (!this.#ranks.has(name)) this.#ranks.set(name, this.#find(name));
    return this.#ranks.get(name);
  }

  #find(name: string): number | undefined {
    for (let end = name.length; end > 0; end = name.lastIndexOf('.', end - 1)) {
      const rank = this.#levels.get(name.slice(0, end))?.rank;
      if (rank !== undefined) return rank;
    }
    return this.#levels.get('')?.rank;
  }

  #resetRanks(): void {
    this.#ranks.clear();
    this.#lowestRank = Math.min(NOBODY, ...Array.from(this.#levels.values(), ({ rank }) => rank));
    this.#onChange();
  }
}
