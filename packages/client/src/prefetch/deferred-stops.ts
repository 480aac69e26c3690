import type { AssignedAllocation, TaskGroup } from '@steppe/domain';
import { isServerTerminal, isStopDeferrable } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { AllocRunner } from '../alloc/alloc-runner.js';
import type { AllocIndexes, AllocTable } from '../alloc/alloc-table.js';
import { groupOf } from '../alloc/task-starts.js';
import { AllocPrefetch, type AllocPrefetchDeps } from './alloc-prefetch.js';
import { DeferredStop } from './deferred-stop.js';
import { isServing, isWanted, withStopDeferred } from './stop-rules.js';

export interface DeferredStopsDeps extends AllocPrefetchDeps {
  readonly table: Pick<AllocTable, 'get' | 'hasTombstone'>;
  readonly clock: Clock;
}

/**
 * Keeps allocations that an update has stopped running, until the drivers have prefetched the images of their
 * replacements on this node. It sits between the servers' answers and the runners, which learn of a stop only when it is due.
 */
export class DeferredStops {
  readonly #deps: DeferredStopsDeps;
  /** By id of the stopped allocation. */
  readonly #stops = new Map<string, DeferredStop>();
  /** By id of the replacement. A prefetch outlives the wait, because its task has yet to start. */
  readonly #prefetches = new Map<string, AllocPrefetch>();
  #isClosed = false;

  constructor(deps: DeferredStopsDeps) {
    this.#deps = deps;
  }

  /** @returns the changes for the runners, in which the stops that may wait are deferred */
  intercept(listed: AllocIndexes, changed: readonly AssignedAllocation[]): readonly AssignedAllocation[] {
    const { clock, table } = this.#deps;
    const byId = new Map(changed.map((each) => [each.allocation.id, each]));
    return changed.map((assigned) => {
      const { id, nextAllocation } = assigned.allocation;
      const [runner, known] = [table.get(id), this.#stops.get(id)];
      const replacement = byId.get(nextAllocation) ?? table.get(nextAllocation)?.assigned;
      if (runner === undefined || !this.#mayDefer(runner, assigned, replacement, listed)) {
        known?.drop();
        return assigned;
      }
      if (known !== undefined) known.stopped = assigned;
      else this.#stops.set(id, new DeferredStop(runner, assigned, { clock, onEnd: () => this.#stops.delete(id) }));
      return withStopDeferred(assigned);
    });
  }

  /** Called when the runners have got the changes: starts prefetches, and applies the stops that are due. */
  reconcile(listed: AllocIndexes): void {
    for (const [id, stop] of this.#stops) {
      const replacement = this.#deps.table.get(stop.stopped.allocation.nextAllocation);
      if (!Object.hasOwn(listed, id)) stop.drop();
      else if (stop.hasReplacement) stop.reconcile();
      else if (replacement === undefined) {
        if (!this.#mayArrive(stop.stopped, listed)) stop.apply();
      } else if (this.#isWorthWaitingFor(replacement.assigned))
        stop.waitFor(replacement, this.#startPrefetch(replacement));
      else stop.apply();
    }
  }

  /** Called on every change of an allocation. */
  changed({ id, assigned }: AllocRunner): void {
    const stop = this.#stops.get(id) ?? this.#stops.get(assigned.allocation.previousAllocation);
    const prefetch = this.#prefetches.get(id);
    if (stop === undefined && prefetch === undefined) return;
    // The runner is in the middle of a transition.
    queueMicrotask(() => {
      stop?.reconcile();
      prefetch?.reconcile();
      if (prefetch?.isReleased === true && this.#prefetches.get(id) === prefetch) this.#prefetches.delete(id);
    });
  }

  /** Cancels all prefetches and stops nothing. The servers repeat the stops to the next agent, which waits again. */
  close(): void {
    this.#isClosed = true;
    for (const stop of this.#stops.values()) stop.drop();
    for (const prefetch of this.#prefetches.values()) prefetch.close();
    this.#prefetches.clear();
  }

  #mayDefer(
    runner: AllocRunner,
    stopped: AssignedAllocation,
    replacement: AssignedAllocation | undefined,
    listed: AllocIndexes,
  ): boolean {
    if (this.#isClosed || !isStopDeferrable(stopped.allocation)) return false;
    if (isServerTerminal(runner.assigned.allocation) || !isServing(runner)) return false;
    if (replacement !== undefined) return this.#isWorthWaitingFor(replacement);
    // An update rarely changes the drivers of a group.
    return this.#canPrefetch(runner.group) && this.#mayArrive(stopped, listed);
  }

  /** Whether a replacement that this node does not have may still be placed here, or sent to it. */
  #mayArrive({ allocation }: AssignedAllocation, listed: AllocIndexes): boolean {
    const { id, allocModifyIndex, nextAllocation } = allocation;
    const isListOlder = (listed[id] ?? 0) < allocModifyIndex;
    if (nextAllocation === '' || isListOlder) return true;
    return Object.hasOwn(listed, nextAllocation) && !this.#deps.table.hasTombstone(nextAllocation);
  }

  #isWorthWaitingFor(replacement: AssignedAllocation): boolean {
    return isWanted(replacement.allocation) && this.#canPrefetch(groupOf(replacement));
  }

  #canPrefetch(group: TaskGroup | undefined): boolean {
    return group?.tasks.some(({ driver }) => this.#deps.drivers.get(driver)?.prefetch !== undefined) === true;
  }

  #startPrefetch(replacement: AllocRunner): AllocPrefetch {
    const prefetch = new AllocPrefetch(replacement, this.#deps);
    this.#prefetches.get(replacement.id)?.close();
    this.#prefetches.set(replacement.id, prefetch);
    // A runner that has been removed or superseded reports no more changes.
    void replacement.ended.then(() => prefetch.close());
    return prefetch;
  }
}
