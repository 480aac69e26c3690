type Read = Promise<IteratorResult<Uint8Array>>;

/** Enough for nearly every job. A larger body streams through without being kept. */
const MAX_KEPT_BYTES = 1_024 * 1_024;
/** Tiny chunks take many times their size. */
const MAX_KEPT_CHUNKS = 4_096;

/** One transmission of the body. */
interface Attempt {
  /** Data that earlier attempts have read, and this one has yet to send. */
  readonly backlog: Read[];
  isStarted: boolean;
  isClosed: boolean;
}

/** The body of a forwarded request. It keeps what has been read, so that a small one can be sent to another server. */
export class ResendableBody {
  readonly #body: AsyncIterable<Uint8Array>;
  #source: AsyncIterator<Uint8Array> | undefined;
  /** Promises, because an attempt can fail while it waits for a chunk. */
  #kept: Read[] | undefined = [];
  #bytes = 0;
  #attempt: Attempt | undefined;
  #isReleased = false;

  constructor(body: AsyncIterable<Uint8Array>) {
    this.#body = body;
  }

  /** Whether the latest attempt has begun to read. */
  get isStarted(): boolean {
    return this.#attempt?.isStarted === true;
  }

  /** Whether everything that has been read is still there. */
  get isWhole(): boolean {
    return this.#kept !== undefined;
  }

  /** The body for a new attempt. Earlier attempts can no longer read. Requires {@link isWhole}. */
  readFromStart(): AsyncIterable<Uint8Array> {
    if (this.#kept === undefined) throw new Error('the request body cannot be sent again');
    const attempt: Attempt = { backlog: [...this.#kept], isStarted: false, isClosed: false };
    this.#attempt = attempt;
    const iterator: AsyncIterator<Uint8Array> = {
      next: async () => {
        if (attempt !== this.#attempt) throw new Error('the request has been sent to another server');
        return attempt.backlog.shift() ?? this.#read();
      },
      return: async () => {
        attempt.isClosed = true;
        if (attempt === this.#attempt) this.#closeIfDone();
        return { done: true, value: undefined };
      },
    };
    return {
      [Symbol.asyncIterator]: () => {
        attempt.isStarted = true;
        return iterator;
      },
    };
  }

  /** Declares the latest attempt to be the last one. */
  release(): void {
    this.#isReleased = true;
    this.#kept = undefined;
    this.#closeIfDone();
  }

  #read(): Read {
    if (this.#bytes > MAX_KEPT_BYTES || this.#kept?.length === MAX_KEPT_CHUNKS) this.#kept = undefined;
    this.#source ??= this.#body[Symbol.asyncIterator]();
    const read = this.#source.next().then((result) => {
      if (result.done !== true) this.#bytes += result.value.length;
      return result;
    });
    this.#kept?.push(read);
    return read;
  }

  #closeIfDone(): void {
    // No caller is left to report a failure to.
    if (this.#isReleased && this.#attempt?.isClosed === true) this.#source?.return?.().catch(() => undefined);
  }
}
