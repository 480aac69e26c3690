import { LRUCache } from '@steppe/values/internal';
import type { Sender } from './sender.js';

/** Fewer may be people who press Ctrl-C, or a probe with a short timeout. */
const MIN_GAVE_UP = 8;
const MAX_SENDERS = 10_000;

/** Remembers which senders send more than the server can do. */
export class Floods {
  /** By token, or else by address. */
  readonly #gaveUp = new Map<string, number>();
  readonly #untilMs = new LRUCache<string, number>({ max: MAX_SENDERS });
  /** Spares the look-up while nobody floods. */
  #latestMs = Number.NEGATIVE_INFINITY;

  has(sender: Sender, nowMs: number): boolean {
    return nowMs < this.#latestMs && nowMs < (this.#untilMs.get(keyOf(sender)) ?? nowMs);
  }

  add(sender: Sender, untilMs: number): void {
    this.#untilMs.set(keyOf(sender), untilMs);
    this.#latestMs = untilMs;
  }

  /** Counts a caller that has left after a long wait. */
  noteGaveUp({ label }: Sender): void {
    this.#gaveUp.set(label, Math.min(2 * MIN_GAVE_UP, (this.#gaveUp.get(label) ?? 0) + 1));
  }

  areGivingUp({ label }: Sender): boolean {
    return (this.#gaveUp.get(label) ?? 0) >= MIN_GAVE_UP;
  }

  /** Forgets one caller that gave up for each sender. */
  age(): void {
    for (const [label, count] of this.#gaveUp) {
      if (count > 1) this.#gaveUp.set(label, count - 1);
      else this.#gaveUp.delete(label);
    }
  }

  forgetGaveUp(): void {
    this.#gaveUp.clear();
  }
}

const keyOf = ({ account, address }: Sender): string => `${account}\n${address}`;
