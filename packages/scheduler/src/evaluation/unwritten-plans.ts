import type { Allocation } from '@steppe/domain';
import { Deferred } from '@steppe/runtime';
import { append, type UnwrittenAllocations } from '../placement/placement-context.js';
import type { SchedulingState } from '../state/scheduling-state.js';

export interface TentativeAttempt {
  /** Its new allocations. */
  readonly added: readonly Allocation[];
  /** Whether it has seen unwritten allocations, and then found no room, preempted, or left a sticky disk behind. */
  readonly isHindered: boolean;
}

export interface AttemptRequest<T> {
  readonly state: SchedulingState;
  readonly refresh: () => Promise<SchedulingState>;
  readonly make: (state: SchedulingState, unwritten: UnwrittenAllocations) => T;
}

export interface Decided<T> {
  readonly attempt: T;
  /** Must be called once its plan is written, or has failed. */
  readonly settle?: () => void;
}

/**
 * The placements of one thread whose commit is under way. The next evaluations see them, because all would otherwise
 * choose the same node. Such a plan can still fail, so an evaluation that it hinders waits for it and decides again.
 */
export class UnwrittenPlans {
  readonly #byNode = new Map<string, Allocation[]>();
  #emptied: Deferred<void> | undefined;
  /** Holds back other evaluations, which could otherwise keep a hindered one waiting for ever. */
  #hindered: Deferred<void> | undefined;

  async decide<T extends TentativeAttempt>({ state: first, refresh, make }: AttemptRequest<T>): Promise<Decided<T>> {
    let state = first;
    while (this.#hindered !== undefined) {
      await this.#hindered.promise;
      state = await refresh();
    }
    const attempt = make(state, this.#byNode);
    if (!attempt.isHindered) return this.#add(attempt);
    const hindered = (this.#hindered = new Deferred<void>());
    try {
      await (this.#emptied = new Deferred<void>()).promise;
      return this.#add(make(await refresh(), this.#byNode));
    } finally {
      this.#hindered = undefined;
      hindered.resolve();
    }
  }

  #add<T extends TentativeAttempt>(attempt: T): Decided<T> {
    for (const each of attempt.added) append(this.#byNode, each.nodeId, each);
    return { attempt, settle: () => this.#remove(attempt.added) };
  }

  #remove(allocations: readonly Allocation[]): void {
    for (const { id, nodeId } of allocations) {
      const rest = this.#byNode.get(nodeId)?.filter((other) => other.id !== id) ?? [];
      if (rest.length === 0) this.#byNode.delete(nodeId);
      else this.#byNode.set(nodeId, rest);
    }
    if (this.#byNode.size === 0) this.#emptied?.resolve();
  }
}
