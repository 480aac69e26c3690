import type { Handovers } from '../handover/handovers.js';
import type { AllocRunner } from '../alloc/alloc-runner.js';

export interface EndedAllocationsDeps {
  readonly runners: () => readonly AllocRunner[];
  /** Whether the servers have acknowledged the current report of an allocation. */
  readonly isAcknowledged: (runner: AllocRunner) => boolean;
  /** Whether a restore has left an allocation behind, so that only an operator may remove it. */
  readonly isRetained: (id: string) => boolean;
  /** Whether nothing may be removed at the moment. */
  readonly isSuspended: () => boolean;
  readonly handovers: Pick<Handovers, 'retains' | 'refresh'>;
  readonly remove: (runner: AllocRunner) => Promise<void>;
}

/** Decides which of the allocations that have ended are garbage-collected. */
export class EndedAllocations {
  readonly #deps: EndedAllocationsDeps;
  /** Whether the servers know how an allocation has ended. Kept until it changes, because comparing reports is slow. */
  readonly #settled = new WeakMap<AllocRunner, boolean>();

  constructor(deps: EndedAllocationsDeps) {
    this.#deps = deps;
  }

  /** Called when the report of an allocation has changed or has been acknowledged. */
  changed(runner: AllocRunner): void {
    this.#settled.delete(runner);
  }

  /** Whether an operator may remove an allocation. */
  isCollectable(runner: AllocRunner): boolean {
    const { isAcknowledged, isRetained, isSuspended } = this.#deps;
    if (!runner.isTerminal || isSuspended()) return false;
    if (isRetained(runner.id)) return true;
    const known = this.#settled.get(runner) ?? isAcknowledged(runner);
    this.#settled.set(runner, known);
    return known;
  }

  /** Removes all whose disks no replacement needs, one at a time to leave disk bandwidth for running tasks. */
  async collectAll(): Promise<void> {
    const { runners, handovers, remove } = this.#deps;
    await handovers.refresh();
    for (const runner of runners()) if (this.isCollectable(runner) && !handovers.retains(runner)) await remove(runner);
  }

  /** Removes up to `count` of those that ended first. @returns whether there was one */
  async collectOldest(count: number): Promise<boolean> {
    const { runners, isRetained, handovers, remove } = this.#deps;
    const oldest = runners()
      .filter((runner) => this.isCollectable(runner) && !isRetained(runner.id) && !handovers.retains(runner))
      .toSorted((a, b) => a.endedAtMs - b.endedAtMs)
      .slice(0, count);
    await Promise.all(oldest.map(remove));
    return oldest.length > 0;
  }
}
