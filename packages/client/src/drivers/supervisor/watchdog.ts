import type { Clock, Timer } from '@steppe/runtime';
import type { CpuDemand } from './cpu-demand.js';

/** Time to read heartbeats that arrived while this process was blocked. */
const GRACE_MS = 50;

/** The heartbeat with which a task announces that its profiler may block the event loop. */
export const LONG_BEAT = '~';
const LONG_BEAT_MS = 30_000;

export const overdueReason = (heartbeatMs: number): string =>
  `no heartbeat for ${heartbeatMs} ms: raise config.heartbeat if the program may block its event loop for longer`;

/** A task sends four heartbeats within its limit, so one that is silent for this fraction of the limit is late. */
const LATE_FRACTION = 0.3;
const POLLS_PER_LIMIT = 10;
const MAX_POLL_INTERVAL_MS = 1_000;

export interface WatchdogDeps {
  readonly clock: Clock;
  /** Samples the task while a heartbeat is late. Returns `undefined` if the system does not report CPU time. */
  readonly observe: () => CpuDemand | undefined;
  readonly onOverdue: () => void;
}

/** The time since the last heartbeat, as of the latest poll. */
interface Silence {
  /** The part of that time in which the task has run or was blocked. */
  readonly countedMs: number;
  readonly demand: CpuDemand | undefined;
}

/**
 * Calls back when a task has run or was blocked for too long without a heartbeat. Time in which it waits for a CPU does
 * not count. Nor does a delay of the watchdog's own timers, because whatever has held them up may have held up the task.
 */
export class Watchdog {
  readonly #ms: number;
  readonly #deps: WatchdogDeps;
  #lastMs: number;
  #limitMs: number;
  #silence: Silence | undefined;
  #timer: Timer | undefined;

  /** @param ms - maximum time between heartbeats; 0 disables the watchdog */
  constructor(ms: number, deps: WatchdogDeps) {
    this.#ms = ms;
    this.#deps = deps;
    this.#lastMs = deps.clock.monotonic();
    this.#limitMs = ms;
    if (ms > 0) this.#wait(ms * LATE_FRACTION);
  }

  /** @param isLong - whether the next heartbeat gets extra time */
  beat(isLong = false): void {
    this.#lastMs = this.#deps.clock.monotonic();
    this.#limitMs = this.#ms + (isLong ? LONG_BEAT_MS : 0);
    this.#silence = undefined;
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #wait(ms: number): void {
    this.#timer = this.#deps.clock.setTimer(ms, () => this.#poll(ms));
  }

  #poll(waitedMs: number): void {
    const { clock, observe, onOverdue } = this.#deps;
    const silentMs = clock.monotonic() - this.#lastMs;
    const lateMs = this.#ms * LATE_FRACTION;
    if (silentMs < lateMs) return this.#wait(Math.ceil(lateMs - silentMs));
    const before = this.#silence;
    if (before !== undefined && before.countedMs >= this.#limitMs) return onOverdue();
    const demand = observe();
    const usedMs = demand && before?.demand ? demand.usedMs - before.demand.usedMs : 0;
    const addedMs = Math.max(usedMs, demand?.wantsCpu === true ? 0 : waitedMs);
    // The sum is capped, because several threads can use more CPU time than has elapsed.
    const countedMs = before === undefined ? lateMs : Math.min(before.countedMs + addedMs, silentMs);
    this.#silence = { countedMs, demand };
    this.#wait(countedMs >= this.#limitMs ? GRACE_MS : Math.min(this.#ms / POLLS_PER_LIMIT, MAX_POLL_INTERVAL_MS));
  }
}
