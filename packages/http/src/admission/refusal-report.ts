import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { LRUCache } from '@steppe/values/internal';
import { HTTP_METRICS } from '../metrics.js';

export interface RefusalReportDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface Period {
  readonly sinceMs: number;
  lastMs: number;
  total: number;
  readonly byCaller: LRUCache<string, number>;
  most: { readonly caller: string; readonly count: number };
}

/** The warning lasts this long after the last refusal, so that a probe or an operator sees it. */
const QUIET_MS = 30_000;
/** The counts are reset after this time, so that they show who is sending the most now. */
const PERIOD_MS = 300_000;
const MAX_CALLERS = 1_000;

/** Tells operators whose requests are refused: in metrics, in the log, and in a message while the overload lasts. */
export class RefusalReport {
  readonly #deps: RefusalReportDeps;
  #period: Period | undefined;

  constructor(deps: RefusalReportDeps) {
    this.#deps = deps;
  }

  get message(): string | undefined {
    if (this.#period === undefined) return undefined;
    const { sinceMs, lastMs, total, most } = this.#period;
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs - lastMs > QUIET_MS) return undefined;
    const seconds = Math.max(1, Math.ceil((nowMs - sinceMs) / 1_000));
    return `the server is overloaded: it has refused ${total} requests in the last ${seconds} s, and most (${most.count}) came from ${most.caller}`;
  }

  add(kind: 'read' | 'write', caller: string): void {
    const { clock, logger, metrics } = this.#deps;
    metrics.incrCounter(HTTP_METRICS.requestsRefused, 1, { kind });
    metrics.incrCounter(HTTP_METRICS.callersRefused, 1, { refused_caller: caller });
    const nowMs = clock.monotonic();
    let period = this.#period;
    if (period === undefined || nowMs - period.lastMs > QUIET_MS || nowMs - period.sinceMs > PERIOD_MS) {
      const byCaller = new LRUCache<string, number>({ max: MAX_CALLERS });
      period = this.#period = { sinceMs: nowMs, lastMs: nowMs, total: 0, byCaller, most: { caller, count: 0 } };
      logger.warn('the server is overloaded, and refuses requests', { kind, caller });
    }
    const count = (period.byCaller.get(caller) ?? 0) + 1;
    period.byCaller.set(caller, count);
    period.total += 1;
    period.lastMs = nowMs;
    if (count > period.most.count) period.most = { caller, count };
  }
}
