/**
 * Decides whether one more holder may enter. `held` counts the current holders: all of them, then those that share the
 * first name of the path, the first two, and so on. It is also called with every prefix of these counts.
 */
export type AdmissionRule = (held: readonly number[]) => boolean;

/** The holders and waiters whose paths share a prefix. */
class Group {
  readonly children = new Map<string, Group>();
  /** Waiters whose path ends here, oldest first. */
  readonly queue = new Set<() => void>();
  held = 0;
  waiting = 0;
  /** Sequence number of the last admission. */
  servedAt = 0;
}

/**
 * A semaphore that is shared fairly between groups, which a path such as `[namespace, job, allocation]` names. At each
 * level, the group with the fewest holders goes first, and ties are broken round-robin.
 */
export class FairSemaphore {
  readonly #admits: AdmissionRule;
  readonly #root = new Group();
  #admissions = 0;

  /** @param limits - the maximum number of holders in total and for a group of each level, or a rule */
  constructor(limits: readonly number[] | AdmissionRule) {
    this.#admits =
      typeof limits === 'function'
        ? limits
        : (held) => held.every((count, level) => count < (limits[level] ?? Infinity));
  }

  /** Runs `work` once it is admitted. Rejects with the signal's reason if it aborts before that. */
  async run<T>(path: readonly string[], work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    const groups = this.#groupsOf(path);
    try {
      await this.#acquire(groups, signal);
      try {
        return await work();
      } finally {
        for (const group of groups) group.held -= 1;
        this.#admitWaiters();
      }
    } finally {
      for (const [level, name] of path.entries()) {
        const child = groups[level]?.children.get(name);
        if (child?.held === 0 && child.waiting === 0) groups[level]?.children.delete(name);
      }
    }
  }

  /** The groups from the root to the end of a path. */
  #groupsOf(path: readonly string[]): readonly Group[] {
    let parent = this.#root;
    const groups = [parent];
    for (const name of path) {
      const group = parent.children.get(name) ?? new Group();
      parent.children.set(name, group);
      groups.push(group);
      parent = group;
    }
    return groups;
  }

  #acquire(groups: readonly Group[], signal: AbortSignal | undefined): Promise<void> {
    if (groups.every((_, level) => this.#admits(groups.slice(0, level + 1).map(({ held }) => held)))) {
      this.#hold(groups);
      return Promise.resolve();
    }
    const { queue } = groups.at(-1) ?? this.#root;
    return new Promise((resolve, reject) => {
      const dequeue = (): void => {
        queue.delete(admit);
        for (const group of groups) group.waiting -= 1;
        signal?.removeEventListener('abort', abort);
      };
      const admit = (): void => {
        dequeue();
        this.#hold(groups);
        resolve();
      };
      const abort = (): void => {
        dequeue();
        reject(signal?.reason as Error);
      };
      queue.add(admit);
      for (const group of groups) group.waiting += 1;
      signal?.addEventListener('abort', abort, { once: true });
    });
  }

  #hold(groups: readonly Group[]): void {
    this.#admissions += 1;
    for (const group of groups) {
      group.held += 1;
      group.servedAt = this.#admissions;
    }
  }

  #admitWaiters(): void {
    for (let admit = this.#next(this.#root, []); admit !== undefined; admit = this.#next(this.#root, [])) admit();
  }

  #next(group: Group, above: readonly number[]): (() => void) | undefined {
    const held = [...above, group.held];
    if (group.waiting === 0 || !this.#admits(held)) return undefined;
    const [oldest] = group.queue;
    if (oldest !== undefined) return oldest;
    for (const child of [...group.children.values()].sort((a, b) => a.held - b.held || a.servedAt - b.servedAt)) {
      const admit = this.#next(child, held);
      if (admit !== undefined) return admit;
    }
    return undefined;
  }
}
