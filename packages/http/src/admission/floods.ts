import { LRUCache } from '@steppe/values/internal';
import type { ApiCall } from '../request/api-call.js';
import type { Sender } from './sender.js';

/** This many abandoned requests indicate a flood. Fewer may come from people who press Ctrl-C, or from a probe. */
const MIN_ABANDONED = 8;
/** Limits the memory. The senders that were marked or looked up least recently are forgotten. */
const MAX_SENDERS = 10_000;

/** Remembers which senders send more requests than the server can handle. */
export class Floods {
  /** Counts the abandoned requests by the label of their sender. */
  readonly #abandoned = new Map<string, number>();
  /** By account, and by the address of the server that holds them back. */
  readonly #heldBack = new Map<string, Map<string, number>>();
  readonly #untilMs = new LRUCache<string, number>({ max: MAX_SENDERS });
  /** When the last flood expires. It saves the lookup in `#untilMs` while nobody floods. */
  #latestMs = Number.NEGATIVE_INFINITY;

  has(sender: Sender, nowMs: number): boolean {
    return nowMs < this.#latestMs && nowMs < (this.#untilMs.get(keyOf(sender)) ?? nowMs);
  }

  add(sender: Sender, untilMs: number): void {
    this.#untilMs.set(keyOf(sender), untilMs);
    this.#latestMs = untilMs;
  }

  /** Counts a request whose caller has disconnected after a long wait. The count is capped, so that it decays soon. */
  countAbandoned({ label }: Sender): void {
    this.#abandoned.set(label, Math.min(2 * MIN_ABANDONED, (this.#abandoned.get(label) ?? 0) + 1));
  }

  hasManyAbandoned({ label }: Sender): boolean {
    return (this.#abandoned.get(label) ?? 0) >= MIN_ABANDONED;
  }

  /** Lowers each sender's count of abandoned requests by one. */
  decay(): void {
    for (const [label, count] of this.#abandoned) {
      if (count > 1) this.#abandoned.set(label, count - 1);
      else this.#abandoned.delete(label);
    }
  }

  noteHeldBack({ account }: Sender, { forwardedBy, heldBack = 0 }: Pick<ApiCall, 'forwardedBy' | 'heldBack'>): void {
    const byServer = this.#heldBack.get(account) ?? (heldBack > 0 ? new Map<string, number>() : undefined);
    if (byServer !== undefined && forwardedBy !== undefined)
      this.#heldBack.set(account, byServer.set(forwardedBy, heldBack));
  }

  /** The number of the account's requests that wait on other servers, as those have last reported it. */
  heldBackOf({ account }: Sender): number {
    return [...(this.#heldBack.get(account)?.values() ?? [])].reduce((sum, count) => sum + count, 0);
  }

  resetCounts(): void {
    this.#abandoned.clear();
    this.#heldBack.clear();
  }
}

const keyOf = ({ account, address }: Sender): string => `${account}\n${address}`;
