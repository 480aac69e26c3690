/** Maximum number of records that wait for a busy output. */
const MAX_WAITING = 10_000;

export interface PacedOutputDeps<Item> {
  /** Writes one record. Returns a promise while the output is busy with it. */
  readonly write: (item: Item) => unknown;
  /** Called for each record that the output has taken. */
  readonly onWritten: () => void;
  /** Called for each error of the output. */
  readonly onError: (error: unknown) => void;
  /** Called for each record that did not fit into the buffer. */
  readonly onLoss: () => void;
}

/**
 * Passes records to an output in order, one at a time. While the output is busy, further ones wait in a bounded buffer,
 * so that a slow output neither delays log calls nor fills the memory.
 */
export class PacedOutput<Item> {
  readonly #deps: PacedOutputDeps<Item>;
  #waiting: Item[] = [];
  #working: Promise<void> | undefined;

  constructor(deps: PacedOutputDeps<Item>) {
    this.#deps = deps;
  }

  push(item: Item): void {
    if (this.#working === undefined) {
      const pending = this.#write(item);
      if (pending !== undefined) this.#working = this.#work(pending);
    } else if (this.#waiting.length < MAX_WAITING) this.#waiting.push(item);
    else this.#deps.onLoss();
  }

  /** Resolves when the output has finished all records. */
  async waitUntilFlushed(): Promise<void> {
    while (this.#working !== undefined) await this.#working;
  }

  async #work(first: Promise<void>): Promise<void> {
    await first;
    while (this.#waiting.length > 0) {
      const batch = this.#waiting;
      this.#waiting = [];
      for (const item of batch) await this.#write(item);
    }
    this.#working = undefined;
  }

  /** Never throws or rejects. */
  #write(item: Item): Promise<void> | undefined {
    const { write, onWritten, onError } = this.#deps;
    try {
      const pending = pendingOf(write(item));
      if (pending === undefined) onWritten();
      return pending?.then(onWritten, onError);
    } catch (error) {
      onError(error);
      return undefined;
    }
  }
}

/** The promise that an output returned; `undefined` if it has finished. */
export function pendingOf(result: unknown): Promise<void> | undefined {
  if (typeof result !== 'object' || result === null || !('then' in result)) return undefined;
  return Promise.resolve(result).then(() => undefined);
}
