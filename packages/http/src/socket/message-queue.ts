/** A queue of received messages, each terminated by a newline. */
export class MessageQueue implements AsyncIterableIterator<Uint8Array> {
  readonly #waiting: Uint8Array[] = [];
  #isEnded = false;
  #wake: (() => void) | undefined;

  push(message: Uint8Array): void {
    this.#waiting.push(Buffer.concat([message, Buffer.from('\n')]));
    this.#wake?.();
  }

  /** Queued messages can still be read. */
  end(): void {
    this.#isEnded = true;
    this.#wake?.();
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    for (;;) {
      const message = this.#waiting.shift();
      if (message !== undefined) return { done: false, value: message };
      if (this.#isEnded) return { done: true, value: undefined };
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  async return(): Promise<IteratorResult<Uint8Array, undefined>> {
    this.#isEnded = true;
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
