import type { Clock, Logger, Random, Timer } from '@steppe/runtime';
import type { StateReader, StateStore } from '@steppe/state';
import { errorMessage } from '@steppe/values';
import { ensureRegionIdentity, regionIdentity } from '../../backups/region-identity.js';
import { EVENT_CURSORS, type Position } from './event-cursors.js';

export interface CursorDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Delay of a write, which bounds both the rate of writes and the events that the next leader repeats. */
const SAVE_DELAY_MS = 5_000;

export const epochOf = (reader: StateReader): string => regionIdentity(reader)?.epoch ?? '';

/** The position of a subscriber during one term of leadership. It is written to the state with a delay. */
export class Cursor {
  readonly #name: string;
  readonly #deps: CursorDeps;
  #position: Position;
  #timer: Timer | undefined;
  #isClosed = false;

  private constructor(name: string, position: Position, deps: CursorDeps) {
    this.#name = name;
    this.#position = position;
    this.#deps = deps;
  }

  /** Reads a subscriber's cursor, or creates it at `startIndex`. @throws what a transaction throws */
  static async open(name: string, startIndex: number, deps: CursorDeps): Promise<Cursor> {
    const { value } = await deps.state.transact((tx): Position => {
      const stored = tx.get(EVENT_CURSORS, name);
      if (stored !== undefined) return { index: stored.index, epoch: stored.epoch };
      // Without an epoch, a later restore could not be detected.
      ensureRegionIdentity(tx, deps.random);
      const position = { index: startIndex, epoch: epochOf(tx) };
      tx.put(EVENT_CURSORS, { name, ...position });
      return position;
    });
    return new Cursor(name, value, deps);
  }

  get position(): Position {
    return this.#position;
  }

  /** Moves the cursor in memory. */
  move(to: Partial<Position>): void {
    this.#position = { ...this.#position, ...to };
  }

  /** Schedules a write of the position that the cursor has by then. */
  saveSoon(): void {
    if (this.#isClosed) return;
    this.#timer ??= this.#deps.clock.setTimer(SAVE_DELAY_MS, () => {
      this.#timer = undefined;
      void this.#save();
    });
  }

  /** Ends the scheduling of writes. @param flush - does a scheduled write now, instead of dropping it */
  async close({ flush }: { readonly flush: boolean }): Promise<void> {
    const isPending = this.#timer !== undefined;
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (flush && isPending) await this.#save();
  }

  /** Never rejects: a lost write only causes repeated events. */
  async #save(): Promise<void> {
    const { state, logger } = this.#deps;
    const name = this.#name;
    const { index, epoch } = this.#position;
    try {
      await state.transact((tx) => {
        const stored = tx.get(EVENT_CURSORS, name);
        const isOutdated = epoch !== epochOf(tx) || (stored?.epoch === epoch && stored.index >= index);
        if (!isOutdated) tx.put(EVENT_CURSORS, { name, index, epoch });
      });
    } catch (error) {
      if (this.#isClosed) return;
      logger.warn('failed to save the cursor of an event subscriber', { subscriber: name, error: errorMessage(error) });
      this.saveSoon();
    }
  }
}
