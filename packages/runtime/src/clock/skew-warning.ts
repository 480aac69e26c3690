import type { Logger } from '../logger/logger.js';
import { describeOffset, isSkewed, MAX_CLOCK_OFFSET_MS, type ClockOffset } from './clock-offset.js';
import type { Clock } from './clock.js';

interface SkewWarningDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

const REPEAT_MS = 3_600_000;
/** A warning ends only well below the limit, so that it does not flap. */
const END_BELOW_MS = 0.75 * MAX_CLOCK_OFFSET_MS;

/** Warns that a clock is off: in the log at once and then hourly, and in `message` while it lasts. */
export class SkewWarning {
  readonly #owner: string;
  readonly #deps: SkewWarningDeps;
  #message: string | undefined;
  #loggedAt = 0;

  /** @param owner - whose clock it is, such as `server alder.global` */
  constructor(owner: string, deps: SkewWarningDeps) {
    this.#owner = owner;
    this.#deps = deps;
  }

  get message(): string | undefined {
    return this.#message;
  }

  /** An offset that is too imprecise to decide changes nothing. @param reference - what the clock was compared with */
  update(offset: ClockOffset, reference: string): void {
    const { clock, logger } = this.#deps;
    const wasWarning = this.#message !== undefined;
    if (isSkewed(offset)) {
      this.#message = `the clock of ${this.#owner} is ${describeOffset(offset)} ${reference}; synchronize the clocks with NTP`;
      if (wasWarning && clock.monotonic() - this.#loggedAt < REPEAT_MS) return;
      this.#loggedAt = clock.monotonic();
      logger.warn(this.#message);
    } else if (wasWarning && Math.abs(offset.offsetMs) + offset.errorMs < END_BELOW_MS) {
      this.#message = undefined;
      logger.info(`the clock of ${this.#owner} is synchronized again`);
    }
  }
}
