import type { Clock, Logger } from '@steppe/runtime';

export interface LimitWarningOptions {
  /** The resource that runs out, such as `the heap`. */
  readonly subject: string;
  /** Share of the limit from which the warning applies. */
  readonly threshold: number;
  readonly format: (amount: number) => string;
  readonly remedy: string;
}

const REPEAT_MS = 3_600_000;
/** A warning ends only this far below its threshold, so that it does not flap. */
const HYSTERESIS = 0.05;

/** Warns that a resource is running out: in the log at once and then hourly, and in `message` while it lasts. */
export class LimitWarning {
  readonly #options: LimitWarningOptions;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  #message: string | undefined;
  #loggedAt = 0;

  constructor(options: LimitWarningOptions, deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#options = options;
    this.#deps = deps;
  }

  get message(): string | undefined {
    return this.#message;
  }

  update(used: number, limit: number): void {
    const { subject, threshold, format, remedy } = this.#options;
    const { clock, logger } = this.#deps;
    const wasWarning = this.#message !== undefined;
    if (limit === 0 || used < (wasWarning ? threshold - HYSTERESIS : threshold) * limit) {
      if (wasWarning) logger.info(`${subject} has room again`);
      this.#message = undefined;
      return;
    }
    this.#message = `${subject} is nearly full: ${format(used)} of ${format(limit)}; ${remedy}`;
    if (wasWarning && clock.monotonic() - this.#loggedAt < REPEAT_MS) return;
    this.#loggedAt = clock.monotonic();
    logger.warn(this.#message);
  }
}
