import type { TemplateSettings } from '@steppe/config';
import type { Template } from '@steppe/domain';
import type { Clock, Timer } from '@steppe/runtime';

export interface Wait {
  /** How long an item must have been quiet. */
  readonly minMs: number;
  /** How long its first change may wait. */
  readonly maxMs: number;
}

interface Collected {
  readonly firstMs: number;
  readonly dueMs: number;
}

/** Items that become quiet within this time are reported together. */
const TOGETHER_MS = 200;

/** Debounces changes of items, and reports each item when it has been quiet for a while. */
export class CollectedChanges<T> {
  readonly #clock: Clock;
  readonly #onQuiet: (items: readonly T[]) => void;
  readonly #items = new Map<T, Collected>();
  #timer: Timer | undefined;
  #timerMs = Number.POSITIVE_INFINITY;

  constructor({ clock, onQuiet }: { readonly clock: Clock; readonly onQuiet: (items: readonly T[]) => void }) {
    this.#clock = clock;
    this.#onQuiet = onQuiet;
  }

  note(item: T, { minMs, maxMs }: Wait): void {
    const nowMs = this.#clock.monotonic();
    const { firstMs } = this.#items.get(item) ?? { firstMs: nowMs };
    const dueMs = Math.min(nowMs + minMs, firstMs + maxMs);
    this.#items.set(item, { firstMs, dueMs });
    // A timer that fires too early re-arms itself, so that a change costs the same however many items wait.
    if (dueMs < this.#timerMs) this.#schedule(dueMs);
  }

  /** Forgets all changes. */
  clear(): void {
    this.#items.clear();
    this.#schedule(Number.POSITIVE_INFINITY);
  }

  #schedule(dueMs: number): void {
    this.#timer?.cancel();
    this.#timerMs = dueMs;
    if (dueMs === Number.POSITIVE_INFINITY) return;
    this.#timer = this.#clock.setTimer(Math.max(0, dueMs - this.#clock.monotonic()), () => this.#report());
  }

  #report(): void {
    const nowMs = Math.max(this.#clock.monotonic(), this.#timerMs);
    const isDue = this.#earliestMs() <= nowMs;
    const quiet = [...this.#items]
      .filter(([, { dueMs }]) => isDue && dueMs <= nowMs + TOGETHER_MS)
      .map(([item]) => item);
    for (const item of quiet) this.#items.delete(item);
    this.#schedule(this.#earliestMs());
    if (isDue) this.#onQuiet(quiet);
  }

  #earliestMs(): number {
    return [...this.#items.values()].reduce(
      (earliest, { dueMs }) => Math.min(earliest, dueMs),
      Number.POSITIVE_INFINITY,
    );
  }
}

/** The quiescence times of a template: its `wait`, clamped to the node's `wait_bounds`. */
export function waitOf(asked: Template['wait'], { wait, waitBounds }: TemplateSettings): Wait {
  const within = (ms: number): number =>
    Math.min(Math.max(ms, waitBounds.minMs), waitBounds.maxMs > 0 ? waitBounds.maxMs : Number.POSITIVE_INFINITY);
  return { minMs: within(asked?.minMs ?? wait.minMs), maxMs: within(asked?.maxMs ?? wait.maxMs) };
}
