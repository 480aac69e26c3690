const MAX_MESSAGES = 1_024;
const MAX_BYTES = 1_024 * 1_024;

/** A queue of received messages, each terminated by a newline. */
export class MessageQueue implements AsyncIterableIterator<Uint8Array> {
  readonly #waiting: Uint8Array[] = [];
  readonly #onChange: () => void;
  #bytes = 0;
  #isEnded = false;
  #wake: (() => void) | undefined;

  /** @param onChange - called when a message is added or taken */
  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  get isFull(): boolean {
    return !this.#isEnded && (this.#waiting.length >= MAX_MESSAGES || this.#bytes >= MAX_BYTES);
  }

  push(message: Uint8Array): void {
    if (this.#isEnded) return;
    this.#waiting.push(Buffer.concat([message, Buffer.from('\n')]));
    this.#bytes += message.length + 1;
    this.#onChange();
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
      if (message !== undefined) {
        this.#bytes -= message.length;
        this.#onChange();
        return { done: false, value: message };
      }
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
