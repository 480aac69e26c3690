import { isUnheard, UNHEARD_DESCRIPTION } from '@steppe/domain/internal';
import type { Clock, Logger, Timer } from '@steppe/runtime';
import { peerTimers } from '@steppe/runtime/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { clusterEvent, putNode } from './node-events.js';

interface UnheardNodesDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Keeps a transaction within etcd's limits. */
const BATCH_SIZE = 32;
const RETRY_MS = 5_000;

/**
 * The nodes that a leader knows only from the state. They are marked there once their heartbeats are overdue, so that an
 * ordinary election writes nothing, and every server gives the same answer.
 */
export class UnheardNodes {
  readonly #deps: UnheardNodesDeps;
  readonly #ids = new Set<string>();
  #timer: Timer | undefined;

  constructor(deps: UnheardNodesDeps) {
    this.#deps = deps;
  }

  add(nodeId: string): void {
    this.#ids.add(nodeId);
  }

  delete(nodeId: string): void {
    this.#ids.delete(nodeId);
  }

  clear(): void {
    this.#ids.clear();
    this.#timer?.cancel();
  }

  /** Marks the nodes that remain after the delay. */
  markAfter(delayMs: number): void {
    this.#timer?.cancel();
    if (this.#ids.size > 0) this.#timer = peerTimers(this.#deps.clock).setTimer(delayMs, () => void this.#mark());
  }

  async #mark(): Promise<void> {
    const { state, clock, logger } = this.#deps;
    const findDue = (reader: StateReader, ids: readonly string[]) =>
      ids
        .flatMap((id) => reader.get(NODES, id) ?? [])
        .filter((node) => this.#ids.has(node.id) && node.status === 'ready' && !isUnheard(node));
    const due = findDue(state.snapshot(), [...this.#ids]).map(({ id }) => id);
    try {
      while (due.length > 0 && this.#ids.size > 0) {
        const batch = due.splice(0, BATCH_SIZE);
        await state.transact((tx) => {
          // A heartbeat may have arrived while this transaction was waiting.
          for (const node of findDue(tx, batch)) {
            putNode({ ...node, statusDescription: UNHEARD_DESCRIPTION }, clusterEvent(UNHEARD_DESCRIPTION), {
              tx,
              nowMs: clock.now(),
            });
          }
        });
      }
    } catch (error) {
      logger.warn('failed to mark nodes as unheard', { error: errorMessage(error) });
      this.markAfter(RETRY_MS);
    }
  }
}
