import type { Clock, Timer } from '@steppe/runtime';
import { ListeningTime, peerTimers } from '@steppe/runtime/internal';

export interface DeadlinesDeps {
  readonly clock: Clock;
  /** Duration of each deadline, in milliseconds. */
  readonly afterMs: number;
  readonly onOver: (id: string) => void;
}

/** Longest time that an unneeded timer keeps the process alive. */
const MAX_TIMER_MS = 1_000;

/**
 * Deadlines of equal duration that share one timer. They expire in FIFO order, so starting and canceling one is cheap.
 */
export class Deadlines {
  readonly #deps: DeadlinesDeps;
  /** Expiry times in listening time by id, earliest first; a restarted deadline moves to the end. */
  readonly #dueMs = new Map<string, number>();
  readonly #time: ListeningTime;
  #timer: Timer | undefined;

  constructor(deps: DeadlinesDeps) {
    this.#deps = deps;
    this.#time = new ListeningTime(deps.clock, MAX_TIMER_MS);
  }

  /** Starts or restarts a deadline. */
  begin(id: string): void {
    const { afterMs } = this.#deps;
    if (this.#timer === undefined) this.#time.tick();
    this.#dueMs.delete(id);
    this.#dueMs.set(id, this.#time.now() + afterMs);
    this.#arm(afterMs);
  }

  /** Cancels a deadline. The timer stays armed for a moment, for the next one. */
  end(id: string): void {
    this.#dueMs.delete(id);
  }

  clear(): void {
    this.#dueMs.clear();
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #arm(ms: number): void {
    this.#timer ??= peerTimers(this.#deps.clock, 0).setTimer(Math.min(ms, MAX_TIMER_MS), () => this.#fire());
  }

  #fire(): void {
    const { onOver } = this.#deps;
    this.#timer = undefined;
    this.#time.tick();
    const now = this.#time.now();
    for (const [id, dueMs] of this.#dueMs) {
      if (dueMs > now) {
        this.#arm(dueMs - now);
        return;
      }
      this.#dueMs.delete(id);
      onOver(id);
    }
  }
}
