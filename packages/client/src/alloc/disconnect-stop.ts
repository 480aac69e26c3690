import type { Clock, Logger, Timer } from '@steppe/runtime';
import type { AllocRunner } from './alloc-runner.js';

interface DisconnectStopDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runners: () => Iterable<AllocRunner>;
}

/** How late a heartbeat may be before it counts as missed. */
const LATE_MS = 5_000;

/** Stops allocations with `stop_on_client_after` when the last successful heartbeat is too long ago. */
export class DisconnectStop {
  readonly #deps: DisconnectStopDeps;
  readonly #stopped = new WeakSet<AllocRunner>();
  #contactMs: number;
  #heartbeatTtlMs = 0;
  #timer: Timer | undefined;

  constructor(deps: DisconnectStopDeps) {
    this.#deps = deps;
    this.#contactMs = deps.clock.monotonic();
  }

  /** Called when a server accepted a heartbeat. @param heartbeatTtlMs - time until the next one; default: as before */
  contact(heartbeatTtlMs = this.#heartbeatTtlMs): void {
    this.#contactMs = this.#deps.clock.monotonic();
    this.#heartbeatTtlMs = heartbeatTtlMs;
    if (this.#timer !== undefined) this.reconcile();
  }

  /** Stops allocations whose time is up and schedules the next check. Called when allocations change. */
  reconcile(): void {
    this.stop();
    const { clock, logger, runners } = this.#deps;
    let nextMs = Number.POSITIVE_INFINITY;
    for (const runner of runners()) {
      const afterMs = runner.group?.disconnect?.stopOnClientAfterMs ?? 0;
      if (afterMs <= 0 || runner.isTerminal || this.#stopped.has(runner)) continue;
      // A timeout shorter than the heartbeat interval would expire between two timely heartbeats.
      const missedMs = this.#heartbeatTtlMs + Math.min(afterMs, LATE_MS);
      const leftMs = this.#contactMs + Math.max(afterMs, missedMs) - clock.monotonic();
      if (leftMs > 0) nextMs = Math.min(nextMs, leftMs);
      else {
        logger.warn('stopping allocation: no contact with the servers for stop_on_client_after', {
          alloc_id: runner.id,
        });
        this.#stopped.add(runner);
        void runner.stopDisconnected();
      }
    }
    if (nextMs < Number.POSITIVE_INFINITY) this.#timer = clock.setTimer(nextMs, () => this.reconcile());
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
