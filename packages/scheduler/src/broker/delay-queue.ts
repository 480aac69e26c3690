import type { Clock, Timer } from '@steppe/runtime';
import { PriorityHeap } from './priority-heap.js';

interface Delayed<T> {
  readonly item: T;
  readonly dueMs: number;
}

/** Items with individual delays that share one timer. Jumps of the wall clock do not affect them. */
export class DelayQueue<T> {
  readonly #clock: Clock;
  readonly #onDue: (item: T) => void;
  readonly #heap = new PriorityHeap<Delayed<T>>();
  /** The entries of the heap that have not been replaced. */
  readonly #current = new Map<T, Delayed<T>>();
  #timer: Timer | undefined;
  #order = 0;

  constructor({ clock, onDue }: { readonly clock: Clock; readonly onDue: (item: T) => void }) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  get size(): number {
    return this.#current.size;
  }

  has(item: T): boolean {
    return this.#current.has(item);
  }

  /** Replaces an earlier delay of the item. An overdue item fires on the next turn of the clock. */
  push(item: T, delayMs: number): void {
    const entry = { item, dueMs: this.#clock.monotonic() + delayMs };
    this.#order += 1;
    this.#current.set(item, entry);
    this.#heap.push(entry, entry.dueMs, this.#order);
    this.#arm();
  }

  clear(): void {
    this.#heap.clear();
    this.#current.clear();
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #arm(): void {
    this.#timer?.cancel();
    const next = this.#heap.peek();
    if (next === undefined) {
      this.#timer = undefined;
      return;
    }
    const waitMs = Math.max(0, Math.ceil(next.dueMs - this.#clock.monotonic()));
    this.#timer = this.#clock.setTimer(waitMs, () => this.#fire());
  }

  #fire(): void {
    const now = this.#clock.monotonic();
    for (let next = this.#heap.peek(); next !== undefined && next.dueMs <= now; next = this.#heap.peek()) {
      this.#heap.pop();
      if (this.#current.get(next.item) !== next) continue;
      this.#current.delete(next.item);
      this.#onDue(next.item);
    }
    this.#arm();
  }
}
