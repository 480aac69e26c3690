import { BroadcastTier, type Taken } from './broadcast-tier.js';

/**
 * Why a broadcast left its queue: `sent` as often as required, `replaced` by a newer one with the same key, or
 * `dropped` because the queue was full or cleared.
 */
export type BroadcastOutcome = 'sent' | 'replaced' | 'dropped';

export interface Broadcast {
  /** The whole message, type byte included. */
  readonly bytes: Uint8Array;
  /** A newer broadcast with the same key replaces this one. Without a key, it is never replaced. */
  readonly key?: string;
  /** Called once, synchronously, when the broadcast has left the queue. */
  readonly onDone?: (outcome: BroadcastOutcome) => void;
}

export interface BroadcastQueueOptions {
  readonly retransmitMult: number;
  /** Maximum number of entries, read on each insert. A full queue drops the entry sent most often. */
  readonly maxDepth: () => number;
}

/** Limits for one call of `take`. */
export interface TakeLimits {
  /** Added to the length of each message. */
  readonly overheadBytes: number;
  readonly limitBytes: number;
  /** Maximum number of messages. Default: no limit. */
  readonly limitMessages?: number;
}

/** Number of times each broadcast is sent in a pool of `n` nodes. */
export function retransmitLimit(retransmitMult: number, n: number): number {
  return retransmitMult * Math.ceil(Math.log10(n + 1));
}

/**
 * Messages to be broadcast to the whole pool. Each is sent a number of times that grows with the logarithm of the pool
 * size. The least often sent come first; among these the largest that fits, and among equals the newest.
 */
export class BroadcastQueue {
  readonly #options: BroadcastQueueOptions;
  /** Broadcasts grouped by how often they have been sent. The last tier is never empty. */
  readonly #tiers: BroadcastTier<Broadcast>[] = [];
  /** The latest broadcast with each key. */
  readonly #byKey = new Map<string, { readonly broadcast: Broadcast; readonly sequence: number }>();
  #depth = 0;
  /** A larger number is newer. */
  #sequence = 0;

  constructor(options: BroadcastQueueOptions) {
    this.#options = options;
  }

  get depth(): number {
    return this.#depth;
  }

  enqueue(broadcast: Broadcast): void {
    const { key } = broadcast;
    if (key !== undefined) this.#replace(key);
    this.#sequence += 1;
    this.#add(0, this.#sequence, broadcast);
    if (key !== undefined) this.#byKey.set(key, { broadcast, sequence: this.#sequence });
    this.prune(this.#options.maxDepth());
  }

  /** Returns the messages that fit and counts them as sent. The bytes are shared and must not be changed. */
  take({ overheadBytes, limitBytes, limitMessages = Infinity }: TakeLimits, poolSize: number): Uint8Array[] {
    const taken: Taken<Broadcast> = { items: [], sequences: [] };
    const { items, sequences } = taken;
    /** Cumulative number of messages taken, by tier. */
    const counts: number[] = [];
    let free = limitBytes;
    for (const tier of this.#tiers) {
      if (free <= overheadBytes || items.length >= limitMessages) break;
      free = tier.takeLargest(free, overheadBytes, limitMessages - items.length, taken);
      counts.push(items.length);
    }
    // Messages are requeued only now; otherwise one could be taken twice for the same packet.
    this.#depth -= items.length;
    const limit = retransmitLimit(this.#options.retransmitMult, poolSize);
    const bytes: Uint8Array[] = [];
    const done: Broadcast[] = [];
    let tier = 0;
    for (let i = 0; i < items.length; i += 1) {
      while (i >= (counts[tier] as number)) tier += 1;
      const broadcast = items[i] as Broadcast;
      const sequence = sequences[i] as number;
      bytes.push(broadcast.bytes);
      const transmissions = tier + 1;
      if (transmissions < limit) {
        this.#add(transmissions, sequence, broadcast);
      } else {
        this.#forgetKey(broadcast, sequence);
        done.push(broadcast);
      }
    }
    this.#trim();
    for (const { onDone } of done) onDone?.('sent');
    return bytes;
  }

  /** Reduces the queue to `depth` entries, dropping the most often sent first. */
  prune(depth: number): void {
    while (this.#depth > depth) {
      const taken: Taken<Broadcast> = { items: [], sequences: [] };
      this.#tiers.at(-1)?.takeSmallest(taken);
      const [dropped] = taken.items;
      if (dropped === undefined) return;
      this.#depth -= 1;
      this.#trim();
      this.#forgetKey(dropped, taken.sequences[0] as number);
      dropped.onDone?.('dropped');
    }
  }

  clear(): void {
    this.prune(0);
  }

  #add(transmissions: number, sequence: number, broadcast: Broadcast): void {
    const tiers = this.#tiers;
    while (tiers.length <= transmissions) tiers.push(new BroadcastTier());
    (tiers[transmissions] as BroadcastTier<Broadcast>).add(broadcast.bytes.length, sequence, broadcast);
    this.#depth += 1;
  }

  #replace(key: string): void {
    const last = this.#byKey.get(key);
    if (last === undefined) return;
    const { broadcast, sequence } = last;
    if (this.#tiers.some((tier) => tier.delete(broadcast.bytes.length, sequence))) this.#depth -= 1;
    this.#trim();
    this.#byKey.delete(key);
    broadcast.onDone?.('replaced');
  }

  #trim(): void {
    while (this.#tiers.at(-1)?.isEmpty) this.#tiers.pop();
  }

  #forgetKey({ key }: Broadcast, sequence: number): void {
    if (key !== undefined && this.#byKey.get(key)?.sequence === sequence) this.#byKey.delete(key);
  }
}
