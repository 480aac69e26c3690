/** The poll interval of the allocations that are next. It grows with the place in the queue. */
const MIN_RETRY_MS = 500;
const MAX_RETRY_MS = 15_000;
/** How late a poll may be before its allocation is removed from the queue. */
const GRACE_MS = 3_000;

/**
 * The allocations that wait for a restart slot, first come first served within each group. They poll, so that a large
 * group holds no calls open on the leader.
 */
export class SlotQueues {
  /** By group and allocation: when the queue entry expires. */
  readonly #groups = new Map<string, Map<string, number>>();

  /**
   * Adds an allocation to the queue, or keeps its place.
   * @param limit - the number of slots of the group
   * @returns how many wait before it, counted only as far as that matters, and when it has to poll again
   */
  poll(
    group: string,
    allocId: string,
    { limit, nowMs }: { readonly limit: number; readonly nowMs: number },
  ): { readonly ahead: number; readonly retryMs: number } {
    const queue = this.#groups.get(group) ?? new Map<string, number>();
    this.#groups.set(group, queue);
    const maxAhead = limit * (MAX_RETRY_MS / MIN_RETRY_MS - 1);
    let ahead = 0;
    for (const id of queue.keys()) {
      if (id === allocId || ahead >= maxAhead) break;
      ahead += 1;
    }
    const retryMs = MIN_RETRY_MS * (1 + Math.floor(ahead / limit));
    queue.set(allocId, nowMs + retryMs + GRACE_MS);
    return { ahead, retryMs };
  }

  leave(group: string, allocId: string): void {
    this.#groups.get(group)?.delete(allocId);
  }

  /** Removes the allocations that have stopped polling. */
  prune(nowMs: number): void {
    for (const [group, queue] of this.#groups) {
      for (const [allocId, untilMs] of queue) if (nowMs > untilMs) queue.delete(allocId);
      if (queue.size === 0) this.#groups.delete(group);
    }
  }

  clear(): void {
    this.#groups.clear();
  }
}
