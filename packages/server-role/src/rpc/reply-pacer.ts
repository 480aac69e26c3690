import type { Clock } from '@steppe/runtime';

const WINDOW_MS = 1_000;
/** Up to this many nodes in a window get their replies without a pause. */
const UNPACED_NODES = 50;
const PAUSE_PER_NODE_MS = 5;
const MAX_PAUSE_MS = 2_000;

/**
 * Spaces the replies to each node while the allocations of many nodes change. Several changes then share one reply, and
 * the node reports on them in one call.
 */
export class ReplyPacer {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #nodes = new Set<string>();
  #previousCount = 0;
  #window = 0;

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** @returns the minimum time until the next reply to the node, in milliseconds */
  recordReply(nodeId: string): number {
    const window = Math.floor(this.#clock.monotonic() / WINDOW_MS);
    if (window !== this.#window) {
      this.#previousCount = window === this.#window + 1 ? this.#nodes.size : 0;
      this.#window = window;
      this.#nodes.clear();
    }
    const count = Math.max(this.#nodes.add(nodeId).size, this.#previousCount);
    return Math.min(Math.max(0, count - UNPACED_NODES) * PAUSE_PER_NODE_MS, MAX_PAUSE_MS);
  }
}
