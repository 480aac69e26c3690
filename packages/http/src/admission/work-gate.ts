import { SystemClock, type Clock } from '@steppe/runtime';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { performance } from 'node:perf_hooks';
import type { ApiCall } from '../request/api-call.js';
import { RefusalReport, type RefusalReportDeps } from './refusal-report.js';
import { senderOf } from './sender.js';
import { BUSY, WorkLane, type WorkLimits } from './work-lane.js';

/** While nothing waits, requests start at once for this long in each turn of the event loop. */
const AT_ONCE_MS = 20;
/** This many requests are read in each turn even after that time, which other work may have used up. */
const READ_AT_ONCE = 64;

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
  /** The number of requests that wait to be read, by their token or else their address. */
  readonly #unread = new Map<string, number>();
  /** When the first request of this turn of the event loop arrived. */
  #turnMs: number | undefined;
  /** How many requests have arrived in this turn. */
  #arrivals = 0;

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
        nextSlice: (name) => REQUEST_SLICER.next(name),
        measureLoad,
        onRefusal: ({ label }) => this.refusals.add(kind, label),
        clock: this.#clock,
      });
    this.reads = lane('read');
    this.writes = lane('write');
  }

  /**
   * Returns a promise if this turn of the event loop has no time left to read another request. Even checking and
   * refusing one takes time, and a long turn would cost the leader its lease.
   * @throws SERVER_BUSY
   */
  awaitIntake(call: ApiCall): Promise<void> | undefined {
    this.#arrivals += 1;
    return this.#isTurnOver() && this.#arrivals > READ_AT_ONCE ? this.#waitUnread(call) : undefined;
  }

  async #waitUnread(call: ApiCall): Promise<void> {
    const { label } = senderOf(undefined, call);
    // The token is not verified yet, so it only names the queue.
    const queue = call.token?.reveal() ?? label;
    const sinceMs = this.#clock.monotonic();
    this.#unread.set(queue, (this.#unread.get(queue) ?? 0) + 1);
    await REQUEST_SLICER.next('intake', queue);
    const behind = (this.#unread.get(queue) ?? 1) - 1;
    if (behind === 0) this.#unread.delete(queue);
    else this.#unread.set(queue, behind);
    if (behind < this.limits.queued || this.#clock.monotonic() - sinceMs <= this.limits.maxWaitMs) return;
    this.refusals.add(call.method === 'GET' ? 'read' : 'write', label);
    throw BUSY;
  }

  #isTurnOver(): boolean {
    const nowMs = this.#clock.monotonic();
    if (this.#turnMs === undefined) setImmediate(this.#endTurn);
    return nowMs - (this.#turnMs ??= nowMs) > AT_ONCE_MS;
  }

  readonly #endTurn = (): void => {
    this.#turnMs = undefined;
    this.#arrivals = 0;
  };
}

function measureLoad(): () => number {
  const before = performance.eventLoopUtilization();
  return () => performance.eventLoopUtilization(before).utilization;
}
