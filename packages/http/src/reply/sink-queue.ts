import { AbortScope } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { ByteSink, StreamWriter } from './reply.js';

/** Number of unread bytes at which backpressure starts. */
const HIGH_WATER_BYTES = 64 * 1024;

/** Adapts a stream writer to an async iterator of chunks, with backpressure. */
export class SinkQueue implements ByteSink {
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #drained: (() => void)[] = [];
  #wake: (() => void) | undefined;
  #ended = false;
  #failure: { readonly error: unknown } | undefined;

  write(bytes: Uint8Array): boolean {
    if (this.#ended) return true;
    this.#chunks.push(bytes);
    this.#bytes += bytes.length;
    this.#wake?.();
    return this.#bytes < HIGH_WATER_BYTES;
  }

  onDrain(callback: () => void): void {
    this.#drained.push(callback);
  }

  /**
   * Starts the writer immediately, and runs it until it ends, the signal aborts, or the reader stops. The message of an
   * error follows the last chunk as text, unless the reader is to get the error itself.
   */
  read(run: StreamWriter, signal: AbortSignal, rethrows = false): AsyncGenerator<Uint8Array> {
    const scope = new AbortScope({ signals: [signal] });
    const ended = run(this, { signal: scope.signal })
      .catch((error: unknown) => {
        if (rethrows) this.#failure = { error };
        else this.write(Buffer.from(errorMessage(error)));
      })
      .finally(() => {
        this.#ended = true;
        this.#wake?.();
      });
    return this.#readChunksUntil(ended, scope);
  }

  async *#readChunksUntil(ended: Promise<void>, scope: AbortScope): AsyncGenerator<Uint8Array> {
    try {
      for (;;) {
        const chunks = this.#take();
        if (chunks.length > 0) {
          yield* chunks;
          continue;
        }
        if (this.#failure !== undefined) throw this.#failure.error;
        // No `await` may come between `#take` and the promise below, or a write would not wake the reader.
        if (this.#ended) return;
        await new Promise<void>((resolve) => (this.#wake = resolve));
        this.#wake = undefined;
      }
    } finally {
      scope.abort(new Error('the caller disconnected'));
      this.#take();
      await ended;
    }
  }

  #take(): readonly Uint8Array[] {
    const chunks = this.#chunks;
    this.#chunks = [];
    this.#bytes = 0;
    for (const callback of this.#drained.splice(0)) callback();
    return chunks;
  }
}
