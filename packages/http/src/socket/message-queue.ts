/** Messages that wait for their reader. Each one ends with a line break. */
export class MessageQueue implements AsyncIterableIterator<Uint8Array> {
  readonly #waiting: Uint8Array[] = [];
  #isOver = false;
  #wake: (() => void) | undefined;

  push(message: Uint8Array): void {
    this.#waiting.push(Buffer.concat([message, Buffer.from('\n')]));
    this.#wake?.();
  }

  /** The messages that have arrived can still be read. */
  end(): void {
    this.#isOver = true;
    this.#wake?.();
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    for (;;) {
      const message = this.#waiting.shift();
      if (message !== undefined) return { done: false, value: message };
      if (this.#isOver) return { done: true, value: undefined };
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  async return(): Promise<IteratorResult<Uint8Array, undefined>> {
    this.#isOver = true;
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
