import { MAX_INGRESS_WAIT_MS } from '@steppe/domain/internal';
import { sleep, type Clock, type Logger, type Timer } from '@steppe/runtime';
import { raceDeadline, retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { IngressQuery } from '../servers/ingress-link.js';

export interface IngressDelayDeps {
  /** Without it, only the shutdown delay is waited for. */
  readonly awaitIngress?: ((query: IngressQuery, signal: AbortSignal) => Promise<unknown>) | undefined;
  readonly kept: () => IngressQuery['kept'];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The part of a shutdown delay that is meant for the ingress. The rest is for open requests, which begin until it has caught up. */
const INGRESS_SHARE_MS = 1_000;
/** A failed call is repeated up to the limit, because the ingress keeps its routes while the servers are unreachable. */
const RETRY = { baseMs: 1_000, maxMs: 1_000 };

/** Extends the shutdown delays of one allocation while the ingress still routes to it. */
export class IngressDelay {
  readonly #allocId: string;
  readonly #deps: IngressDelayDeps;
  readonly #abandoned = new AbortController();

  constructor(allocId: string, deps: IngressDelayDeps) {
    this.#allocId = allocId;
    this.#deps = deps;
  }

  /** Like `Clock.setTimer`, for a shutdown delay after routed services have been withdrawn. */
  setTimer(delayMs: number, onOver: () => void): Timer {
    const { clock } = this.#deps;
    const cancelled = new AbortController();
    const { signal } = cancelled;
    const drained = this.#awaitDrop(signal).then(() =>
      sleep(clock, Math.max(0, delayMs - INGRESS_SHARE_MS), { signal }),
    );
    Promise.all([sleep(clock, delayMs, { signal }), drained]).then(
      () => signal.aborted || onOver(),
      () => undefined,
    );
    return { cancel: () => cancelled.abort() };
  }

  /** From now on, no delay waits for the ingress. */
  abandon(): void {
    this.#abandoned.abort();
  }

  /** Never rejects. */
  async #awaitDrop(cancelled: AbortSignal): Promise<void> {
    const { awaitIngress, kept, clock, logger } = this.#deps;
    const allocId = this.#allocId;
    const signals = [cancelled, this.#abandoned.signal];
    await raceDeadline({ clock, timeoutMs: MAX_INGRESS_WAIT_MS, signals }, (signal) =>
      retry({ backoff: RETRY, clock, signal }, async () => awaitIngress?.({ allocId, kept: kept() }, signal)),
    ).catch((error: unknown) => {
      if (signals.some(({ aborted }) => aborted)) return;
      logger.warn('stopping tasks to which the ingress may still route', { error: errorMessage(error) });
    });
  }
}
