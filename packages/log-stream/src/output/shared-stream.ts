import type { Writable } from 'node:stream';

export interface Chunk {
  readonly chunk: string | Uint8Array;
  readonly encoding: BufferEncoding;
}

type Done = (error?: Error | null) => void;

/**
 * Follows the writes of a stream that a log shares with its program, to tell whose data a failure has cost. It observes the
 * methods that implement the stream, because programs and test runners inspect `write` and its arguments.
 */
export class SharedStream {
  /** The chunks of the write that is under way, which the stream itself forgets. */
  passed: readonly Chunk[] | undefined;
  readonly #stream: Writable;
  /** Positions in all that was written: the end of what has finished, and the last run of lines. */
  #finished = 0;
  #linesStart = 0;
  #linesEnd = 0;
  /** The length of a write that was under way before, and ends unseen. */
  #unfollowed: number;
  #hasLostData = false;
  /** The callback and the length of the write that is under way. */
  #done: Done | undefined;
  #length = 0;

  constructor(stream: Writable) {
    this.#stream = stream;
    const waiting = (stream as { readonly writableBuffer?: readonly Chunk[] }).writableBuffer ?? [];
    this.#unfollowed = stream.writableLength - this.#lengthOf(waiting);
    const [write, destroy] = [originalOf(stream, '_write'), originalOf(stream, '_destroy')];
    const writev = typeof stream._writev === 'function' ? originalOf(stream, '_writev') : undefined;
    override(stream, '_write', (chunk: Chunk['chunk'], encoding: BufferEncoding, done: Done) =>
      write(chunk, encoding, this.#follow([{ chunk, encoding }], done)),
    );
    if (writev !== undefined)
      override(stream, '_writev', (chunks: Chunk[], done: Done) => writev(chunks, this.#follow([...chunks], done)));
    override(stream, '_destroy', (error: Error | null, done: Done) => {
      if (error !== null) this.#noteLoss();
      // The standard streams go on, without what has waited.
      this.#finished = Math.max(this.#finished, this.#linesEnd);
      return destroy(error, done);
    });
  }

  writeLine(line: string): unknown {
    const end = this.#end;
    if (end > this.#linesEnd) this.#linesStart = end;
    this.#linesEnd = Infinity;
    try {
      return this.#stream.write(line);
    } finally {
      this.#linesEnd = this.#end;
    }
  }

  /** Whether the stream has lost data of the program since the last call. */
  takeLoss(): boolean {
    const hasLostData = this.#hasLostData;
    this.#hasLostData = false;
    return hasLostData;
  }

  /** A destroyed stream drops writes in silence, so the next one of the program gets the error that it has missed. */
  failNextWrite(error: Error): void {
    const stream = this.#stream;
    let isDue = true;
    for (const name of ['write', 'end'] as const) {
      const method = originalOf(stream, name);
      override(stream, name, (...args: readonly unknown[]) => {
        const hasData = args[0] !== undefined && args[0] !== null && typeof args[0] !== 'function';
        if (isDue && hasData && stream.destroyed && this.#linesEnd !== Infinity) {
          isDue = false;
          this.#hasLostData = true;
          process.nextTick(() => stream.emit('error', error));
        }
        return method(...args);
      });
    }
  }

  get #end(): number {
    return this.#finished + this.#stream.writableLength;
  }

  #follow(chunks: readonly Chunk[], done: Done): Done {
    // The default `_write` calls `_writev`.
    if (this.passed !== undefined) return done;
    this.passed = chunks;
    this.#finished += this.#unfollowed;
    this.#unfollowed = 0;
    this.#done = done;
    this.#length = this.#lengthOf(chunks);
    return this.#finish;
  }

  readonly #finish: Done = (error) => {
    if (error) {
      this.#noteLoss();
      // After a synchronous failure, the stream takes more data until the next tick.
      process.nextTick(() => this.#noteLoss());
    }
    this.passed = undefined;
    this.#finished += this.#length;
    this.#length = 0;
    this.#done?.(error);
  };

  #lengthOf(chunks: readonly Chunk[]): number {
    if (this.#stream.writableObjectMode) return chunks.length;
    let length = 0;
    for (const { chunk } of chunks) length += chunk.length;
    return length;
  }

  #noteLoss(): void {
    if (
      this.#unfollowed > 0 ||
      this.#finished < this.#linesStart ||
      this.#end > Math.max(this.#linesEnd, this.#finished)
    )
      this.#hasLostData = true;
  }
}

/** An inherited method is looked up for each call, so that a later spy on the prototype sees it. */
function originalOf(stream: Writable, name: string): (...args: readonly unknown[]) => unknown {
  const own: unknown = Object.hasOwn(stream, name) ? Reflect.get(stream, name) : undefined;
  return (...args) =>
    Reflect.apply((own ?? Reflect.get(Object.getPrototypeOf(stream) as object, name)) as () => unknown, stream, args);
}

function override(stream: Writable, name: string, value: unknown): void {
  const enumerable = Object.getOwnPropertyDescriptor(stream, name)?.enumerable ?? false;
  Reflect.defineProperty(stream, name, { value, enumerable, configurable: true, writable: true });
}
