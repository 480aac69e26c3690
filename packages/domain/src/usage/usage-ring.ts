import type { UsagePoint } from './usage.js';

/** Time between two points of a history. */
export const USAGE_INTERVAL_MS = 15_000;
/** One hour. */
export const USAGE_POINTS = 240;

/** The number of the interval that contains a Unix time. All agents count alike. */
export const usageSlot = (ms: number): number => Math.floor(ms / USAGE_INTERVAL_MS);

/** Points of consecutive slots; `null` is a gap. */
export interface UsageHistory {
  readonly firstSlot: number;
  readonly points: readonly (UsagePoint | null)[];
}

export const NO_USAGE_HISTORY: UsageHistory = { firstSlot: 0, points: [] };

/** Consecutive slots with the same reservations and totals, which are those of `point`. */
interface Run {
  from: number;
  to: number;
  readonly point: UsagePoint;
}

/** The last hour of usage, in 2 kB. Reservations and totals rarely change, so only their changes are stored. */
export class UsageRing {
  /** CPU and memory of each slot; NaN if unknown. */
  readonly #used = new Float32Array(2 * USAGE_POINTS);
  readonly #runs: Run[] = [];

  get lastSlot(): number | undefined {
    return this.#runs.at(-1)?.to;
  }

  /** Replaces the points from `slot` on, of which there are some if the clock was set back. */
  record(slot: number, point: UsagePoint): void {
    if (slot <= (this.lastSlot ?? -Infinity)) this.#keep(-Infinity, slot - 1);
    const last = this.#runs.at(-1);
    if (last?.to === slot - 1 && hasSameBounds(last.point, point)) last.to = slot;
    else this.#runs.push({ from: slot, to: slot, point });
    this.#keep(slot - USAGE_POINTS + 1, slot);
    this.#used[offsetOf(slot)] = point.cpu.used ?? NaN;
    this.#used[offsetOf(slot) + 1] = point.memory.used ?? NaN;
  }

  /** The hour up to `lastSlot`, from its first point on. */
  history(lastSlot: number | undefined = this.lastSlot): UsageHistory {
    if (lastSlot === undefined) return NO_USAGE_HISTORY;
    const oldest = lastSlot - USAGE_POINTS + 1;
    const runs = this.#runs.filter(({ from, to }) => to >= oldest && from <= lastSlot);
    if (runs[0] === undefined) return NO_USAGE_HISTORY;
    const firstSlot = Math.max(oldest, runs[0].from);
    const points = Array.from({ length: lastSlot - firstSlot + 1 }, (): UsagePoint | null => null);
    for (const { from, to, point } of runs) {
      for (let slot = Math.max(from, firstSlot); slot <= Math.min(to, lastSlot); slot += 1) {
        points[slot - firstSlot] = {
          cpu: { ...point.cpu, used: this.#usedAt(offsetOf(slot)) },
          memory: { ...point.memory, used: this.#usedAt(offsetOf(slot) + 1) },
        };
      }
    }
    return { firstSlot, points };
  }

  #usedAt(offset: number): number | null {
    const value = this.#used[offset] ?? NaN;
    return Number.isNaN(value) ? null : Math.round(value);
  }

  #keep(first: number, last: number): void {
    const runs = this.#runs;
    while ((runs[0]?.to ?? Infinity) < first) runs.shift();
    while ((runs.at(-1)?.from ?? -Infinity) > last) runs.pop();
    const [oldest, newest] = [runs[0], runs.at(-1)];
    if (oldest !== undefined) oldest.from = Math.max(oldest.from, first);
    if (newest !== undefined) newest.to = Math.min(newest.to, last);
  }
}

const offsetOf = (slot: number): number => 2 * (slot % USAGE_POINTS);

const hasSameBounds = (a: UsagePoint, b: UsagePoint): boolean =>
  a.cpu.reserved === b.cpu.reserved &&
  a.cpu.total === b.cpu.total &&
  a.memory.reserved === b.memory.reserved &&
  a.memory.total === b.memory.total;
