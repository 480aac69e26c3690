import type { Logger, Metrics } from '@steppe/runtime';
import { BroadcastQueue, type BroadcastOutcome } from '../memberlist/broadcast-queue.js';
import { GOSSIP_METRICS } from '../metrics.js';

/** Each kind has its own queue, in order of priority. */
const KINDS = ['intent', 'query', 'event'] as const;

export type BroadcastKind = (typeof KINDS)[number];

const QUEUE_METRICS = {
  intent: GOSSIP_METRICS.intentQueue,
  query: GOSSIP_METRICS.queryQueue,
  event: GOSSIP_METRICS.eventQueue,
} as const;

export interface SerfBroadcastsOptions {
  readonly retransmitMult: number;
  /** Maximum number of entries per queue. */
  readonly maxQueueDepth: number;
  /** If greater than 0, the maximum is this or twice the number of members, whichever is larger. */
  readonly minQueueDepth: number;
  /** Queues longer than this are logged. */
  readonly queueDepthWarning: number;
  /** Larger messages never fit into a datagram. They are not queued, and spread only by push/pull, if at all. */
  readonly maxMessageBytes: number;
}

export interface SerfBroadcastsDeps {
  /** Number of known members with any status. */
  readonly poolSize: () => number;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Serf messages waiting to be piggybacked on the failure detector's packets. */
export class SerfBroadcasts {
  readonly #options: SerfBroadcastsOptions;
  readonly #deps: SerfBroadcastsDeps;
  readonly #queues: Readonly<Record<BroadcastKind, BroadcastQueue>>;

  constructor(options: SerfBroadcastsOptions, deps: SerfBroadcastsDeps) {
    this.#options = options;
    this.#deps = deps;
    const newQueue = (): BroadcastQueue =>
      new BroadcastQueue({ retransmitMult: options.retransmitMult, maxDepth: () => this.#maxDepth() });
    this.#queues = { intent: newQueue(), query: newQueue(), event: newQueue() };
  }

  /** @param onDone - called when the message has left the queue, or immediately if it is too large for a datagram */
  enqueue(kind: BroadcastKind, bytes: Uint8Array, onDone?: (outcome: BroadcastOutcome) => void): void {
    // serf keeps such a message in the queue forever.
    if (bytes.length > this.#options.maxMessageBytes) onDone?.('dropped');
    else this.#queues[kind].enqueue(onDone === undefined ? { bytes } : { bytes, onDone });
  }

  /** Whether any messages are queued. */
  get waiting(): boolean {
    return KINDS.some((kind) => this.depth(kind) > 0);
  }

  depth(kind: BroadcastKind): number {
    return this.#queues[kind].depth;
  }

  /** Fills one packet: intents first, then queries, then events. */
  take({ overheadBytes, limitBytes }: { readonly overheadBytes: number; readonly limitBytes: number }): Uint8Array[] {
    const taken: Uint8Array[] = [];
    let left = limitBytes;
    for (const kind of KINDS) {
      if (this.depth(kind) === 0) continue;
      const messages = this.#queues[kind].take({ overheadBytes, limitBytes: left }, this.#deps.poolSize());
      for (const message of messages) left -= overheadBytes + message.length;
      taken.push(...messages);
    }
    return taken;
  }

  /** Reports the length of each queue. */
  sample(): void {
    for (const kind of KINDS) {
      const depth = this.depth(kind);
      this.#deps.metrics.addSample(QUEUE_METRICS[kind], depth);
      if (depth > this.#options.queueDepthWarning) this.#deps.logger.warn('broadcast queue is long', { kind, depth });
    }
  }

  /** Drops all messages and calls their `onDone`. */
  clear(): void {
    for (const kind of KINDS) this.#queues[kind].clear();
  }

  #maxDepth(): number {
    const { maxQueueDepth, minQueueDepth } = this.#options;
    return minQueueDepth > 0 ? Math.max(minQueueDepth, 2 * this.#deps.poolSize()) : maxQueueDepth;
  }
}
