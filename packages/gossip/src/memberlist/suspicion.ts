import type { Clock, Timer } from '@steppe/runtime';
import { peerTimers } from '@steppe/runtime/internal';

/** Determines how long a suspicion lasts. */
export interface SuspicionBounds {
  /**
   * Number of confirmations that shorten the suspicion to `minMs`. 0 means that no one can confirm, and that it lasts
   * `minMs` from the start.
   */
  readonly confirmations: number;
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * Bounds of a new suspicion: `min = suspicionMult × scale × probeInterval`, where `scale` is `log10(n)`, at least 1,
 * truncated to three decimals; `max` is a multiple of `min`.
 * @param n - number of entries in the node table, including dead and left nodes
 */
export function suspicionBounds(
  n: number,
  options: {
    readonly suspicionMult: number;
    readonly suspicionMaxTimeoutMult: number;
    readonly probeIntervalMs: number;
  },
): SuspicionBounds {
  const scale = Math.max(1, Math.trunc(Math.log10(Math.max(1, n)) * 1_000) / 1_000);
  const minMs = options.suspicionMult * scale * options.probeIntervalMs;
  // The first accuser and this node itself do not count as confirmers.
  const wanted = options.suspicionMult - 2;
  return { confirmations: n - 2 < wanted ? 0 : wanted, minMs, maxMs: options.suspicionMaxTimeoutMult * minMs };
}

/** Duration of a suspicion with `confirmed` independent confirmations: integer milliseconds from its start. */
export function suspicionTimeoutMs({ confirmations, minMs, maxMs }: SuspicionBounds, confirmed: number): number {
  if (confirmations < 1) return Math.floor(minMs);
  const share = Math.log(confirmed + 1) / Math.log(confirmations + 1);
  return Math.max(Math.floor(maxMs - (maxMs - minMs) * share), Math.floor(minMs));
}

/** Outcome of a suspicion: `refuted` by a newer incarnation, or `died`. */
export type SuspicionOutcome = 'pending' | 'refuted' | 'died';

/** Record of one suspicion. */
export interface SuspicionRecord {
  readonly incarnation: number;
  /** Wall clock, Unix milliseconds. */
  readonly since: number;
  /** The accusers in the order in which they were heard, each with the wall-clock time. */
  readonly accusers: readonly { readonly name: string; readonly at: number }[];
  readonly outcome: SuspicionOutcome;
  /** Wall clock; absent while the suspicion is pending. */
  readonly endedAt?: number;
}

/** A running suspicion: a timer that every independent confirmation shortens. */
export class Suspicion {
  readonly incarnation: number;
  readonly #clock: Clock;
  readonly #bounds: SuspicionBounds;
  readonly #startedMs: number;
  readonly #since: number;
  /** In the order in which they were heard. There are few, because superfluous ones do not count. */
  #accusers: readonly { readonly name: string; readonly at: number }[];
  readonly #onTimeout: () => void;
  #timer: Timer;
  #ended: { readonly outcome: SuspicionOutcome; readonly at: number } | undefined;

  /** @param onTimeout - called once, never from within the constructor or `confirm` */
  constructor(
    claim: { readonly from: string; readonly incarnation: number },
    bounds: SuspicionBounds,
    clock: Clock,
    onTimeout: () => void,
  ) {
    this.incarnation = claim.incarnation;
    this.#clock = clock;
    this.#bounds = bounds;
    this.#startedMs = clock.monotonic();
    this.#since = clock.now();
    this.#onTimeout = onTimeout;
    this.#accusers = [{ name: claim.from, at: this.#since }];
    this.#timer = peerTimers(clock).setTimer(suspicionTimeoutMs(bounds, 0), onTimeout);
  }

  /** Number of confirmations, without the first accuser. */
  get confirmed(): number {
    return this.#accusers.length - 1;
  }

  /** Whether an accusation by this node would count. */
  wants(from: string): boolean {
    return this.confirmed < this.#bounds.confirmations && !this.#accusers.some(({ name }) => name === from);
  }

  /**
   * Counts an accusation from a new accuser while more are needed.
   * @returns whether it counted and should therefore be passed on
   */
  confirm(from: string): boolean {
    if (!this.wants(from)) return false;
    this.#accusers = [...this.#accusers, { name: from, at: this.#clock.now() }];
    const elapsedMs = this.#clock.monotonic() - this.#startedMs;
    this.#timer.cancel();
    this.#timer = peerTimers(this.#clock).setTimer(
      Math.max(0, suspicionTimeoutMs(this.#bounds, this.confirmed) - elapsedMs),
      this.#onTimeout,
    );
    return true;
  }

  /** Stops the timer. */
  end(outcome: Exclude<SuspicionOutcome, 'pending'>): void {
    this.#timer.cancel();
    this.#ended ??= { outcome, at: this.#clock.now() };
  }

  /** Stops the timer without recording an outcome. */
  stop(): void {
    this.#timer.cancel();
  }

  record(): SuspicionRecord {
    return Object.freeze({
      incarnation: this.incarnation,
      since: this.#since,
      accusers: this.#accusers,
      outcome: this.#ended?.outcome ?? 'pending',
      ...(this.#ended && { endedAt: this.#ended.at }),
    });
  }
}
