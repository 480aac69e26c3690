import type { Random } from '@steppe/runtime';
import type { EvalBroker } from '@steppe/scheduler';
import { coreEvaluation, FORCE_GC } from '@steppe/scheduler/internal';
import type { StateStore } from '@steppe/state';

export interface ForcedGcDeps {
  readonly broker: Pick<EvalBroker, 'enqueue'>;
  readonly state: StateStore;
  readonly random: Random;
}

/** Runs garbage collection on request. */
export class ForcedGc {
  readonly #deps: ForcedGcDeps;

  constructor(deps: ForcedGcDeps) {
    this.#deps = deps;
  }

  /**
   * Queues garbage collection for the next free worker. Call it on the leader; it has no effect while scheduling is
   * paused.
   */
  request(): void {
    const { broker, state, random } = this.#deps;
    broker.enqueue(coreEvaluation(FORCE_GC, state.index, random));
  }
}
