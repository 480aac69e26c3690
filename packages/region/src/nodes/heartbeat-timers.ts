import type { Clock, Random, Timer } from '@steppe/runtime';
import { ListeningTimers } from '@steppe/runtime/internal';
import type { StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';

/** The settings that decide how long a node may go without a heartbeat. */
export interface HeartbeatOptions {
  readonly minHeartbeatTtlMs: number;
  readonly maxHeartbeatsPerSecond: number;
  readonly failoverHeartbeatTtlMs: number;
  readonly heartbeatGraceMs: number;
}

interface HeartbeatTimersDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly onExpire: (nodeId: string) => void;
}

/** How long a node may stay silent after failed heartbeats: its longest retry delay, plus a call that times out. */
export const MAX_RETRY_MS = 40_000;

/** Keeps one heartbeat timer for each node, and computes TTLs, which grow with the number of nodes. */
export class HeartbeatTimers {
  readonly #options: HeartbeatOptions;
  readonly #deps: HeartbeatTimersDeps;
  readonly #timers = new Map<string, Timer>();
  readonly #listening: ListeningTimers;

  constructor(options: HeartbeatOptions, deps: HeartbeatTimersDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#listening = new ListeningTimers(deps.clock, { maxRecoveryMs: MAX_RETRY_MS });
  }

  get size(): number {
    return this.#timers.size;
  }

  get(nodeId: string): Timer | undefined {
    return this.#timers.get(nodeId);
  }

  has(nodeId: string): boolean {
    return this.#timers.has(nodeId);
  }

  /** Starts the node's timer, and cancels its previous one. */
  set(nodeId: string, delayMs: number): void {
    this.#timers.get(nodeId)?.cancel();
    const timer = this.#listening.setTimer(delayMs, () => {
      this.#timers.delete(nodeId);
      this.#deps.onExpire(nodeId);
    });
    this.#timers.set(nodeId, timer);
  }

  cancel(nodeId: string): void {
    this.#timers.get(nodeId)?.cancel();
    this.#timers.delete(nodeId);
  }

  cancelAll(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  /** Chooses a TTL between one and two times the base TTL. The jitter spreads the heartbeats of nodes. */
  chooseTtlMs(): number {
    const base = this.#baseTtlMs(this.#timers.size);
    return Math.round(base + this.#deps.random.next() * base);
  }

  /** The longest TTL that any leader may have granted. */
  longestTtlMs(): number {
    return 2 * this.#baseTtlMs(this.#deps.state.snapshot().count(NODES));
  }

  /** The longest time that a healthy node can go without a heartbeat. */
  longestSilenceMs(): number {
    return this.longestTtlMs() + this.#options.heartbeatGraceMs;
  }

  #baseTtlMs(nodeCount: number): number {
    const { minHeartbeatTtlMs, maxHeartbeatsPerSecond } = this.#options;
    return Math.max(minHeartbeatTtlMs, (nodeCount / maxHeartbeatsPerSecond) * 1_000);
  }
}
