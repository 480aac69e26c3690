import type { Clock, Logger } from '@steppe/runtime';

/** Reasons that last less than this many milliseconds are part of a normal start, and are not logged. */
const GRACE_MS = 2_000;

/** Time after which a reason is logged again, in milliseconds. */
const REMINDER_MS = 60_000;
const REFUSAL_REMINDER_MS = 600_000;

/** Why the member is not healthy. Logs a reason once it persists, and again every minute. */
export class DegradedStatus {
  readonly #clock: Clock;
  readonly #logger: Logger;
  #reason: string | undefined;
  #code: string | undefined;
  #isRefusal = false;
  #sinceMs = 0;
  /** When the reason was logged; `undefined` if it was not. */
  #loggedMs: number | undefined;

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** `undefined` while the member is healthy. */
  get reason(): string | undefined {
    return this.#reason;
  }

  get code(): string | undefined {
    return this.#code;
  }

  get isRefusal(): boolean {
    return this.#isRefusal;
  }

  /**
   * @param options - `isRefusal`: the installed etcd version is refused, which is logged immediately and repeated less
   * often
   */
  begin(
    reason: string,
    { isRefusal = false, code }: { readonly isRefusal?: boolean; readonly code?: string | undefined } = {},
  ): void {
    this.#code = code;
    const nowMs = this.#clock.monotonic();
    if (this.#reason !== reason) {
      this.#reason = reason;
      this.#sinceMs = nowMs;
      this.#loggedMs = undefined;
    }
    this.#isRefusal = isRefusal;
    const [firstMs, againMs] = isRefusal ? [0, REFUSAL_REMINDER_MS] : [GRACE_MS, REMINDER_MS];
    if (nowMs - (this.#loggedMs ?? this.#sinceMs) < (this.#loggedMs === undefined ? firstMs : againMs)) return;
    this.#loggedMs = nowMs;
    if (isRefusal) this.#logger.error('refusing to start the installed etcd', { reason });
    else this.#logger.warn('the local etcd member is not healthy yet', { reason });
  }

  end(): void {
    if (this.#loggedMs !== undefined) this.#logger.info('the local etcd member is healthy');
    this.#reason = undefined;
    this.#isRefusal = false;
    this.#loggedMs = undefined;
  }
}
