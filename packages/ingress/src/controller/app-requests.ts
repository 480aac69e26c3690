import type { AppRequests as Lines, AppTraffic } from '@steppe/api';
import { randomUUID } from 'node:crypto';
import type { RequestLine } from './access-records.js';

/** The requests of one period. */
interface Slot {
  readonly startMs: number;
  requests: number;
  failures: number;
  /** A histogram of their durations, with one count for each of the `BUCKETS`. */
  readonly durations: Uint32Array;
}

const SLOT_MS = 30_000;
const WINDOW_MS = 300_000;
/** Exponential buckets, which cover 0.1 ms to more than two minutes with an error of at most 8%. */
const BUCKETS = { count: 96, firstMs: 0.1, factor: 1.16 } as const;

/** The latest log lines and the recent traffic statistics of one app. The statistics also count the dropped lines. */
export class AppRequests {
  /** Distinguishes the cursors of this log from those of an earlier controller. */
  readonly #id = randomUUID();
  readonly #createdMs: number;
  #lines: RequestLine[] = [];
  #count = 0;
  #slots: Slot[] = [];

  constructor(nowMs: number) {
    this.#createdMs = nowMs;
  }

  add(line: RequestLine, nowMs: number): void {
    this.#lines.push(line);
    this.#count += 1;
    const slot = this.#slotAt(nowMs);
    slot.requests += 1;
    if (line.Status >= 500) slot.failures += 1;
    // The duration of a WebSocket is that of its whole connection, and says nothing about latency.
    if (line.Status < 200) return;
    const bucket = Math.round(Math.log(line.DurationMs / BUCKETS.firstMs) / Math.log(BUCKETS.factor));
    const at = Math.min(Math.max(bucket, 0), BUCKETS.count - 1);
    slot.durations[at] = (slot.durations[at] ?? 0) + 1;
  }

  keepLast(count: number): void {
    if (this.#lines.length > count) this.#lines = this.#lines.slice(this.#lines.length - count);
  }

  /**
   * The newest lines that follow a cursor.
   * @param after - the cursor of an earlier reply, or empty to start at the beginning
   */
  lines(after: string, limit: number): Omit<Lines, 'MissedMs' | 'StartedMs'> {
    const [id, seen] = after.split('_');
    const unseen = this.#count - (id === this.#id ? Math.min(Number(seen) || 0, this.#count) : 0);
    const shown = this.#lines.slice(Math.max(0, this.#lines.length - Math.min(unseen, limit)));
    return { Cursor: `${this.#id}_${this.#count}`, Lines: shown, Skipped: unseen - shown.length };
  }

  /**
   * The statistics of the last five minutes. They begin no earlier than the proxy's first report, and are incomplete if
   * a report was lost in their period.
   */
  traffic(
    nowMs: number,
    { firstReportMs, lastLossMs }: { readonly firstReportMs: number; readonly lastLossMs: number },
  ): AppTraffic {
    const fromMs = Math.max(startOfSlot(nowMs) - WINDOW_MS, this.#createdMs, firstReportMs);
    const slots = this.#slots.filter(({ startMs }) => startMs >= startOfSlot(fromMs));
    const sum = (count: (slot: Slot) => number): number => slots.reduce((total, slot) => total + count(slot), 0);
    const durations = Array.from({ length: BUCKETS.count }, (_, at) => sum((slot) => slot.durations[at] ?? 0));
    return {
      Failures: sum(({ failures }) => failures),
      IsComplete: lastLossMs < fromMs,
      MedianMs: quantile(durations, 0.5),
      P95Ms: quantile(durations, 0.95),
      Requests: sum(({ requests }) => requests),
      Seconds: Math.max(1, Math.round((nowMs - fromMs) / 1_000)),
    };
  }

  #slotAt(nowMs: number): Slot {
    const startMs = startOfSlot(nowMs);
    const last = this.#slots.at(-1);
    if (last?.startMs === startMs) return last;
    const slot = { startMs, requests: 0, failures: 0, durations: new Uint32Array(BUCKETS.count) };
    this.#slots = [...this.#slots.slice(-WINDOW_MS / SLOT_MS), slot];
    return slot;
  }
}

const startOfSlot = (timeMs: number): number => timeMs - (timeMs % SLOT_MS);

/** Estimates a quantile of the durations in a histogram, in milliseconds; `null` if the histogram is empty. */
function quantile(counts: readonly number[], fraction: number): number | null {
  const rank = Math.ceil(fraction * counts.reduce((total, count) => total + count, 0));
  if (rank === 0) return null;
  let seen = 0;
  const bucket = counts.findIndex((count) => {
    seen += count;
    return seen >= rank;
  });
  return Number((BUCKETS.firstMs * BUCKETS.factor ** bucket).toPrecision(2));
}
