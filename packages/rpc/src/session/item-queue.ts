import { STREAM_WINDOW_BYTES } from './session-settings.js';

/** If the reader falls this far behind, the stream is paused, and HTTP/2 then slows down the peer. */
const PAUSE_BYTES = 64 * 1024;
const PAUSE_ITEMS = 64;

export interface ItemQueueDeps<Item> {
  /** Converts a payload into an item. An error ends the stream. */
  decode(payload: Buffer): Item;
  pause(): void;
  resume(): void;
  /** Called when {@link ItemQueue.bufferedBytes} may have fallen. */
  onRead(): void;
  /** Called when the reader wants no more items. */
  stop(): void;
}

interface Waiter<Item> {
  resolve(result: IteratorResult<Item, undefined>): void;
  reject(error: unknown): void;
}

/** The queued items of one stream. Limited in size, because a full queue pauses its source. */
export class ItemQueue<Item> implements AsyncIterableIterator<Item, undefined> {
  readonly #deps: ItemQueueDeps<Item>;
  readonly #payloads: Buffer[] = [];
  readonly #waiters: Waiter<Item>[] = [];
  #bytes = 0;
  #isPaused = false;
  /** Set when no more items will follow. */
  #end: { readonly error: unknown } | undefined;

  constructor(deps: ItemQueueDeps<Item>) {
    this.#deps = deps;
  }

  /** The queued bytes, and those that the peer may still send to a paused stream. */
  get bufferedBytes(): number {
    return this.#bytes + (this.#isPaused ? STREAM_WINDOW_BYTES : 0);
  }

  push(payload: Buffer): void {
    if (this.#end !== undefined) return;
    this.#payloads.push(payload);
    this.#bytes += payload.length;
    this.#serve();
    if (!this.#isPaused && this.#isFull()) {
      this.#isPaused = true;
      this.#deps.pause();
    }
  }

  /** @param error - thrown to the reader after the queued items; `undefined` means a normal end */
  close(error: unknown): void {
    this.#end ??= { error };
    this.#serve();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<IteratorResult<Item, undefined>> {
    return new Promise((resolve, reject) => {
      this.#waiters.push({ resolve, reject });
      this.#serve();
      this.#deps.onRead();
    });
  }

  async return(): Promise<IteratorReturnResult<undefined>> {
    this.#payloads.length = 0;
    this.#bytes = 0;
    this.#end = { error: undefined };
    this.#deps.stop();
    this.#serve();
    return { done: true, value: undefined };
  }

  #serve(): void {
    for (let waiter = this.#waiters[0]; waiter !== undefined; waiter = this.#waiters[0]) {
      const payload = this.#payloads.shift();
      if (payload !== undefined) {
        this.#bytes -= payload.length;
        this.#waiters.shift();
        this.#deliver(waiter, payload);
      } else if (this.#end !== undefined) {
        this.#waiters.shift();
        // Only one reader gets the error; later ones see the end.
        const { error } = this.#end;
        this.#end = { error: undefined };
        if (error === undefined) waiter.resolve({ done: true, value: undefined });
        else waiter.reject(error);
      } else break;
    }
    if (this.#isPaused && !this.#isFull()) {
      this.#isPaused = false;
      this.#deps.resume();
    }
  }

  #deliver(waiter: Waiter<Item>, payload: Buffer): void {
    let value: Item;
    try {
      value = this.#deps.decode(payload);
    } catch (error) {
      this.#payloads.length = 0;
      this.#bytes = 0;
      this.#end = { error: undefined };
      this.#deps.stop();
      waiter.reject(error);
      return;
    }
    waiter.resolve({ done: false, value });
  }

  #isFull(): boolean {
    return this.#bytes >= PAUSE_BYTES || this.#payloads.length >= PAUSE_ITEMS;
  }
}
