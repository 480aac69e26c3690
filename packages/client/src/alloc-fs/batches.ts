import { SerialQueue } from '@steppe/runtime/internal';

export interface BatchesDeps<Item> {
  /** Waits for more items; should end early when the signal aborts. */
  readonly collect: (signal: AbortSignal) => Promise<void>;
  readonly run: (batch: readonly Item[]) => Promise<unknown>;
}

interface Batch<Item> {
  readonly items: Item[];
  readonly hurry: AbortController;
  readonly failure: Promise<unknown>;
}

/** Runs one action for many items, one batch at a time. Items that arrive meanwhile form the next batch. */
export class Batches<Item> {
  readonly #deps: BatchesDeps<Item>;
  #open: Batch<Item> | undefined;
  readonly #runs = new SerialQueue();

  constructor(deps: BatchesDeps<Item>) {
    this.#deps = deps;
  }

  /** Resolves when the item's batch is done: with its error, which may concern another item, or with `undefined`. */
  add(item: Item): Promise<unknown> {
    if (this.#open === undefined) {
      const [items, hurry] = [[], new AbortController()];
      // Collecting overlaps with the previous batch.
      const collected = this.#deps.collect(hurry.signal).catch(() => undefined);
      this.#open = { items, hurry, failure: this.#runs.run(() => this.#runAfter(collected, items)) };
    }
    this.#open.items.push(item);
    return this.#open.failure;
  }

  /** Ends the wait for more items. Resolves when all batches are done. */
  async flush(): Promise<void> {
    this.#open?.hurry.abort();
    await this.#runs.waitUntilDrained();
  }

  async #runAfter(collected: Promise<void>, items: readonly Item[]): Promise<unknown> {
    await collected;
    this.#open = undefined;
    try {
      await this.#deps.run(items);
      return undefined;
    } catch (error) {
      return error;
    }
  }
}
