import type { AppRequests as Lines, AppTraffic } from '@steppe/api';
import { randomUUID } from 'node:crypto';
import type { RequestLine } from './access-records.js';

/** The requests of one period. */
interface Slot {
  readonly startMs: number;
  requests: number;
  failures: number;
  /** How many have taken each step of time. */
  readonly durations: Uint32Array;
}

const SLOT_MS = 30_000;
const WINDOW_MS = 300_000;
/** From 0.1 ms to more than two minutes, to within 8 %. */
const STEPS = { count: 96, firstMs: 0.1, factor: 1.16 } as const;

/** The last lines and the recent figures of one app. The figures also count the lines that are gone. */
export class AppRequests {
  /** Tells its cursors from those of an earlier controller. */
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
    // The duration of a WebSocket is that of its connection.
    if (line.Status < 200) return;
    const step = Math.round(Math.log(line.DurationMs / STEPS.firstMs) / Math.log(STEPS.factor));
    const at = Math.min(Math.max(step, 0), STEPS.count - 1);
    slot.durations[at] = (slot.durations[at] ?? 0) + 1;
  }

  keepLast(count: number): void {
    if (this.#lines.length > count) this.#lines = this.#lines.slice(this.#lines.length - count);
  }

  /** @param after - the cursor of an earlier reply, or empty */
  lines(after: string, limit: number): Omit<Lines, 'MissedMs' | 'StartedMs'> {
    const [id, seen] = after.split('_');
    const unseen = this.#count - (id === this.#id ? Math.min(Number(seen) || 0, this.#count) : 0);
    const shown = this.#lines.slice(Math.max(0, this.#lines.length - Math.min(unseen, limit)));
    return { Cursor: `${this.#id}_${this.#count}`, Lines: shown, Skipped: unseen - shown.length };
  }

  /** @param heardMs - when the proxy began to report @param missedMs - when a report was last lost */
  traffic(nowMs: number, { heardMs, missedMs }: { readonly heardMs: number; readonly missedMs: number }): AppTraffic {
    const fromMs = Math.max(startOfSlot(nowMs) - WINDOW_MS, this.#createdMs, heardMs);
    const slots = this.#slots.filter(({ startMs }) => startMs >= startOfSlot(fromMs));
    const sum = (count: (slot: Slot) => number): number => slots.reduce((total, slot) => total + count(slot), 0);
    const durations = Array.from({ length: STEPS.count }, (_, at) => sum((slot) => slot.durations[at] ?? 0));
    return {
      Failures: sum(({ failures }) => failures),
      IsComplete: missedMs < fromMs,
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
    const slot = { startMs, requests: 0, failures: 0, durations: new Uint32Array(STEPS.count) };
    this.#slots = [...this.#slots.slice(-WINDOW_MS / SLOT_MS), slot];
    return slot;
  }
}

const startOfSlot = (timeMs: number): number => timeMs - (timeMs % SLOT_MS);

function quantile(counts: readonly number[], share: number): number | null {
  let rest = Math.ceil(share * counts.reduce((total, count) => total + count, 0));
  if (rest === 0) return null;
  const step = counts.findIndex((count) => (rest -= count) <= 0);
  return Number((STEPS.firstMs * STEPS.factor ** step).toPrecision(2));
}
