import type { Clock, Logger, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { gossipError } from '../errors.js';
import type { EventLoss } from './serf-event.js';

/** Minimum time between two reports, so that a cache is not flushed for each lost event. */
const INTERVAL_MS = 1_000;

export interface LossReportsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** Tells listeners about lost events: the first loss at once, later ones in sums. */
export class LossReports {
  readonly #method: string;
  readonly #deps: LossReportsDeps;
  readonly #listeners = new Set<(loss: EventLoss) => void>();
  #count = 0;
  #timer: Timer | undefined;
  #reportedAt = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  /** @param method - through which programs subscribe */
  constructor(method: string, deps: LossReportsDeps) {
    this.#method = method;
    this.#deps = deps;
  }

  subscribe(listener: (loss: EventLoss) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** @param count - 0 if events may have been lost, but none is known */
  add(count: number): void {
    if (this.#isStopped) return;
    const { clock } = this.#deps;
    this.#count += count;
    this.#timer ??= clock.setTimer(Math.max(0, this.#reportedAt + INTERVAL_MS - clock.monotonic()), () =>
      this.#report(),
    );
  }

  /** Reports what is pending, and ignores later losses. */
  stop(): void {
    this.#isStopped = true;
    if (this.#timer !== undefined) this.#report();
  }

  #report(): void {
    const loss = { count: this.#count };
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#count = 0;
    this.#reportedAt = this.#deps.clock.monotonic();
    if (this.#listeners.size === 0 && loss.count > 0) {
      const message = `events have been lost; subscribe with ${this.#method} to learn of each loss`;
      this.#deps.logger.warn(message, loss);
      this.#deps.onError?.(gossipError({ code: 'GOSSIP_EVENTS_LOST' }, message));
    }
    for (const listener of this.#listeners) {
      try {
        listener(loss);
      } catch (error) {
        this.#deps.logger.error('listener for lost events failed', { error: errorMessage(error) });
        this.#deps.onError?.(error);
      }
    }
  }
}
