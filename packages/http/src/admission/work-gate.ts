import { SystemClock, type Clock } from '@steppe/runtime';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { performance } from 'node:perf_hooks';
import { RefusalReport, type RefusalReportDeps } from './refusal-report.js';
import { WorkLane, type WorkLimits } from './work-lane.js';

/** While nothing waits, requests start at once for this long in each turn of the event loop. */
const AT_ONCE_MS = 20;

/**
 * Limits the requests for a server's state to its capacity. Reads and writes have separate queues, so that lists delay
 * no write.
 */
export class WorkGate {
  limits: WorkLimits;
  readonly reads: WorkLane;
  readonly writes: WorkLane;
  readonly refusals: RefusalReport;
  readonly #clock: Clock;
  /** When the first request of this turn of the event loop arrived. */
  #turnMs: number | undefined;

  /** @param clock - real by default even if the agent's clock is simulated, because the load is real */
  constructor(limits: WorkLimits, deps: RefusalReportDeps, clock: Clock = new SystemClock()) {
    this.#clock = clock;
    this.limits = limits;
    this.refusals = new RefusalReport(deps);
    const lane = (kind: 'read' | 'write'): WorkLane =>
      new WorkLane({
        kind,
        limits: () => this.limits,
        isTurnOver: () => this.#isTurnOver(),
        nextSlice: () => REQUEST_SLICER.next('queued'),
        measureLoad,
        onRefusal: ({ label }) => this.refusals.add(kind, label),
        clock: this.#clock,
      });
    this.reads = lane('read');
    this.writes = lane('write');
  }

  /**
   * Returns a promise if this turn of the event loop has no time left to send an error. A long turn would cost the
   * leader its lease, and a connection sends no further request until it has its reply.
   * @param account - the default is shared by all whose token was not accepted, so made-up tokens gain no share
   */
  awaitRefusal(account = ''): Promise<void> | undefined {
    return this.#isTurnOver() ? REQUEST_SLICER.next('refusal', account) : undefined;
  }

  #isTurnOver(): boolean {
    const nowMs = this.#clock.monotonic();
    if (this.#turnMs === undefined) setImmediate(this.#endTurn);
    return nowMs - (this.#turnMs ??= nowMs) > AT_ONCE_MS;
  }

  readonly #endTurn = (): void => {
    this.#turnMs = undefined;
  };
}

function measureLoad(): () => number {
  const before = performance.eventLoopUtilization();
  return () => performance.eventLoopUtilization(before).utilization;
}
