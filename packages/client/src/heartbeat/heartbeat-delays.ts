import type { Random } from '@steppe/runtime';
import { backoffMs } from '@steppe/runtime/internal';

/** Maximum delay between registration and first heartbeat. */
const INITIAL_HEARTBEAT_STAGGER_MS = 10_000;
const REGISTER_RETRY_MS = 15_000;
const DEV_RETRY_MS = 1_000;
/** Retry delay shortly before or after the heartbeat deadline. */
const SOON_MS = { base: 1_000, jitter: 1_000 };
/** Retry delay when the deadline is far away. */
const LATE_MS = { base: 25_000, jitter: 5_000 };
const MAX_RETRY_MS = 30_000;
const MANY = 10;

/** Circumstances of a failed call. */
export interface FailureContext {
  /** Whether a heartbeat ever succeeded. */
  readonly hasContactedServers: boolean;
  /** Whether the region had no leader. */
  readonly noLeader: boolean;
  /** How many calls have failed in a row, with this one; default: many. */
  readonly failures?: number;
  /** Milliseconds until the servers consider the node missing; negative after that. */
  readonly leftMs: number;
}

interface Registration {
  /** Whether the servers had forgotten the node. */
  readonly again: boolean;
  readonly withinMs?: number | undefined;
}

/**
 * Calculates when to contact the servers again. Jitter keeps clients that lost the same server from all returning at
 * once.
 */
export class HeartbeatDelays {
  readonly #devMode: boolean;
  readonly #random: Random;

  constructor({ devMode }: { readonly devMode: boolean }, { random }: { readonly random: Random }) {
    this.#devMode = devMode;
    this.#random = random;
  }

  /**
   * Milliseconds from a registration to the heartbeat that makes the node ready.
   * Differs from Nomad: a node waits only as long as the servers need, and a development node not at all, so that it is
   * ready when its agent is. It does wait if the servers had forgotten it, because otherwise two servers that disagree
   * about the node would cause a busy loop.
   * @param withinMs - what the servers have asked for; default: the longest delay
   */
  afterRegistering({ again, withinMs = INITIAL_HEARTBEAT_STAGGER_MS }: Registration): number {
    if (this.#devMode) return again ? DEV_RETRY_MS : 0;
    return this.#upTo(again ? INITIAL_HEARTBEAT_STAGGER_MS : withinMs);
  }

  /** Milliseconds from a failed registration or heartbeat to the next attempt. */
  afterFailure({ hasContactedServers, noLeader, leftMs, failures = MANY }: FailureContext): number {
    if (this.#devMode) return DEV_RETRY_MS;
    if (!hasContactedServers || noLeader) {
      // Differs from Nomad: servers that start a little later than their clients are found soon.
      const base = backoffMs({ baseMs: SOON_MS.base, maxMs: REGISTER_RETRY_MS }, failures);
      return base + this.#upTo(base);
    }
    if (leftMs < 0 && leftMs >= -MAX_RETRY_MS) return SOON_MS.base + this.#upTo(SOON_MS.jitter);
    const delay = this.#upTo(Math.abs(leftMs));
    if (delay < SOON_MS.base) return SOON_MS.base + this.#upTo(SOON_MS.jitter);
    return delay > MAX_RETRY_MS ? LATE_MS.base + this.#upTo(LATE_MS.jitter) : delay;
  }

  #upTo(ms: number): number {
    return this.#random.next() * ms;
  }
}
