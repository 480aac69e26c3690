/** Listens once to each signal, because many items may share one, and Node.js warns about more than ten listeners. */
export class AbortListeners<Item> {
  readonly #onAbort: (item: Item, reason: unknown) => void;
  readonly #items = new Map<AbortSignal, Set<Item>>();

  constructor(onAbort: (item: Item, reason: unknown) => void) {
    this.#onAbort = onAbort;
  }

  add(signal: AbortSignal, item: Item): void {
    const items = this.#items.get(signal);
    if (items !== undefined) {
      items.add(item);
      return;
    }
    this.#items.set(signal, new Set([item]));
    signal.addEventListener('abort', this.#listener);
  }

  delete(signal: AbortSignal, item: Item): void {
    const items = this.#items.get(signal);
    items?.delete(item);
    if (items?.size !== 0) return;
    this.#items.delete(signal);
    signal.removeEventListener('abort', this.#listener);
  }

  readonly #listener = ({ target }: Event): void => {
    const signal = target as AbortSignal;
    for (const item of this.#items.get(signal) ?? []) this.#onAbort(item, signal.reason);
  };
}
