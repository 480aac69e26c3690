import { onBeat } from './beat.js';
import type { Clock, Timer } from './clock.js';
import { ListeningTime } from './listening-time.js';
import { peerTimers } from './peer-timers.js';

const TICK_MS = 250;
/** A peer that backs off exponentially waits up to twice as long as it has been failing. */
const BACKOFF_FACTOR = 2;

export interface ListeningTimersOptions {
  /**
   * The longest time that peers need to try again after a stall, in milliseconds. Timers wait for that, but none for
   * longer than this in total, so that they also fire under lasting load. Default: 0.
   */
  readonly maxRecoveryMs?: number;
}

/**
 * {@link peerTimers} that run on {@link ListeningTime}, so that a peer is never blamed for a stall of this process,
 * even one long before the deadline. They need a ticker, so use them for deadlines that declare a peer dead, and not
 * for single calls.
 */
export class ListeningTimers {
  readonly #clock: Clock;
  readonly #waits: Pick<Clock, 'setTimer'>;
  readonly #maxRecoveryMs: number;
  readonly #time: ListeningTime;
  readonly #pending = new Set<Timer>();
  /** Runs while timers are pending. */
  #ticker: Timer | undefined;
  /** When all peers have tried again after the recent stalls, in listening time. */
  #recoveredMs = 0;

  constructor(clock: Clock, { maxRecoveryMs = 0 }: ListeningTimersOptions = {}) {
    this.#clock = clock;
    this.#waits = peerTimers(clock, 0);
    this.#maxRecoveryMs = maxRecoveryMs;
    this.#time = new ListeningTime(clock, TICK_MS);
  }

  /** Calls `callback` once the process has listened for `ms`. */
  setTimer(ms: number, callback: () => void): Timer {
    if (this.#ticker === undefined) {
      // The time without ticks was not a stall.
      this.#time.tick();
      this.#ticker = onBeat(this.#clock, TICK_MS, () => this.#tick());
    }
    const dueMs = this.#time.now() + ms;
    let { stalledMs } = this.#time;
    const check = (): void => {
      this.#tick();
      const nowMs = this.#time.now();
      // Only what stalls have taken from this wait is made up for.
      const missedMs = Math.min(dueMs - nowMs, this.#time.stalledMs - stalledMs);
      const recoveryMs = Math.min(this.#recoveredMs, dueMs + this.#maxRecoveryMs) - nowMs;
      const leftMs = Math.max(missedMs, recoveryMs);
      ({ stalledMs } = this.#time);
      if (leftMs >= 1) {
        wait = this.#waits.setTimer(leftMs, check);
        return;
      }
      timer.cancel();
      callback();
    };
    let wait = this.#waits.setTimer(ms, check);
    const timer: Timer = {
      cancel: () => {
        wait.cancel();
        this.#remove(timer);
      },
    };
    this.#pending.add(timer);
    return timer;
  }

  #tick(): void {
    const stalledMs = this.#time.tick();
    if (stalledMs === 0) return;
    const nowMs = this.#time.now();
    const backoffMs = Math.max(0, this.#recoveredMs - nowMs) + BACKOFF_FACTOR * stalledMs;
    this.#recoveredMs = nowMs + Math.min(backoffMs, this.#maxRecoveryMs);
  }

  #remove(timer: Timer): void {
    if (!this.#pending.delete(timer) || this.#pending.size > 0) return;
    // Records a stall that has just ended, which the next timer must still allow for.
    this.#tick();
    this.#ticker?.cancel();
    this.#ticker = undefined;
  }
}
