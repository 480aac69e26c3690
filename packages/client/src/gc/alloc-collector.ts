import { isServerTerminal } from '@steppe/domain/internal';
import { clientError } from '../errors.js';
import type { Handovers } from '../handover/handovers.js';
import type { LocalAllocation } from '../handover/local-allocation.js';
import type { Leftovers } from './leftovers.js';

/** The part of an allocation's runner that the collector uses. */
export interface Collectable extends LocalAllocation {
  readonly endedAtMs: number;
  readonly isInPoststop: boolean;
  stop(options: { readonly noShutdownDelay: boolean; readonly withoutPoststop: boolean }): Promise<void>;
}

export interface AllocCollectorDeps<Runner> {
  readonly runners: () => readonly Runner[];
  /** Whether the servers have acknowledged the current report of an allocation. */
  readonly isAcknowledged: (runner: Runner) => boolean;
  /** Resolves when the condition holds after an acknowledgement, or after the timeout. */
  readonly waitUntil: (isMet: () => boolean, timeoutMs: number) => Promise<void>;
  /** Whether only an operator may remove an allocation. */
  readonly isRetained: (id: string) => boolean;
  /** Called when the data of a retained allocation without a runner has been removed. */
  readonly release: (id: string) => void;
  /** Whether nothing may be removed at the moment. */
  readonly isSuspended: () => boolean;
  readonly handovers: Pick<Handovers, 'retains' | 'refresh'>;
  readonly leftovers: Pick<Leftovers, 'ids' | 'remove'>;
  readonly remove: (runner: Runner) => Promise<void>;
}

/** Servers that accept a report do so quickly, so the caller waits no longer than a request may take. */
const ACKNOWLEDGEMENT_TIMEOUT_MS = 5_000;

/** Decides which terminal allocations are garbage-collected. */
export class AllocCollector<Runner extends Collectable> {
  readonly #deps: AllocCollectorDeps<Runner>;
  /** Caches `isAcknowledged` for terminal allocations, because comparing reports is slow. */
  readonly #acknowledged = new WeakMap<Runner, boolean>();

  constructor(deps: AllocCollectorDeps<Runner>) {
    this.#deps = deps;
  }

  /** Called when the report of an allocation has changed or has been acknowledged. */
  changed(runner: Runner): void {
    this.#acknowledged.delete(runner);
  }

  /**
   * Removes a terminal allocation once the servers have acknowledged its final status. Kills the poststop tasks of one
   * that they have stopped. Rejects with CLIENT_ALLOC_NOT_ENDED.
   */
  async collect(runner: Runner): Promise<void> {
    if (runner.isInPoststop && isServerTerminal(runner.assigned.allocation)) {
      await runner.stop({ noShutdownDelay: true, withoutPoststop: true });
    }
    if (runner.isTerminal) await this.#deps.waitUntil(() => this.#isCollectable(runner), ACKNOWLEDGEMENT_TIMEOUT_MS);
    if (!this.#isCollectable(runner)) {
      throw clientError(
        { code: 'CLIENT_ALLOC_NOT_ENDED', allocId: runner.id },
        `Allocation ${JSON.stringify(runner.id)} is not terminal, or the servers have not acknowledged its final status`,
      );
    }
    await this.#deps.remove(runner);
  }

  /**
   * Removes all terminal allocations whose disks no replacement needs, one at a time to leave disk bandwidth for running
   * tasks. Unlike automatic collection, this includes those that the servers do not know.
   */
  async collectAll(): Promise<void> {
    const { runners, handovers, leftovers, isRetained, isSuspended, release, remove } = this.#deps;
    await handovers.refresh();
    for (const runner of runners()) if (this.#isCollectable(runner) && !handovers.retains(runner)) await remove(runner);
    for (const id of leftovers.ids) {
      if (isSuspended() || !isRetained(id)) continue;
      await leftovers.remove(id);
      release(id);
    }
  }

  /** Removes the first to have ended of those that can go now. @returns whether there was one */
  async collectOldest(): Promise<boolean> {
    const oldest = this.#unneeded().find((runner) => this.#isCollectable(runner));
    if (oldest !== undefined) await this.#deps.remove(oldest);
    return oldest !== undefined;
  }

  /** Removes the `count` that ended first. No newer one goes in place of one that awaits its acknowledgement. */
  async collectExcess(count: number): Promise<void> {
    const excess = this.#unneeded().slice(0, count);
    await Promise.all(excess.filter((runner) => this.#isCollectable(runner)).map(this.#deps.remove));
  }

  /** The terminal allocations that nothing retains, in the order of their ends. */
  #unneeded(): readonly Runner[] {
    const { runners, isRetained, handovers } = this.#deps;
    return runners()
      .filter((runner) => runner.isTerminal && !isRetained(runner.id) && !handovers.retains(runner))
      .toSorted((a, b) => a.endedAtMs - b.endedAtMs);
  }

  /** Whether an operator may remove an allocation. */
  #isCollectable(runner: Runner): boolean {
    const { isAcknowledged, isRetained, isSuspended } = this.#deps;
    if (!runner.isTerminal || isSuspended()) return false;
    if (isRetained(runner.id)) return true;
    const known = this.#acknowledged.get(runner) ?? isAcknowledged(runner);
    this.#acknowledged.set(runner, known);
    return known;
  }
}
