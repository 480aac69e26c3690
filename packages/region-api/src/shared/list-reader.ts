import { regionError } from '@steppe/region/internal';
import { SystemClock, type Clock } from '@steppe/runtime';
import { REQUEST_SLICER, type SliceOptions } from '@steppe/runtime/internal';
import type { ListChunks } from './list-body.js';

/** A reader that accepts nothing for this long loses its list, which keeps an old snapshot in memory. */
const MAX_STALL_MS = 60_000;
/** So does a slow reader after this long. Enough for 500 MB at 7 Mbit/s. */
const MAX_REPLY_MS = 10 * 60_000;

/** The body of one reply with a large list. Each chunk is encoded only when the reader has accepted the last one. */
export class ListReader implements AsyncIterable<Uint8Array> {
  #list: ListChunks | undefined;
  readonly #options: Omit<SliceOptions, 'lane'>;
  readonly #clock: Clock;
  readonly #expiry = new AbortController();

  constructor(list: ListChunks, options: Omit<SliceOptions, 'lane'>, clock: Clock = new SystemClock()) {
    this.#list = list;
    this.#options = options;
    this.#clock = clock;
  }

  /** Aborts when the reader has stalled or run out of time. */
  get expired(): AbortSignal {
    return this.#expiry.signal;
  }

  /** @throws the reason of {@link expired} or of the signal */
  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    const { signal, account = '' } = this.#options;
    const { length } = this.#held();
    const deadlineMs = this.#clock.monotonic() + MAX_REPLY_MS;
    for (let start = 0; start < length; ) {
      // Even a chunk that is ready waits for its turn, because sending it takes time too.
      await REQUEST_SLICER.next('long', account);
      signal?.throwIfAborted();
      const { bytes, end } = await REQUEST_SLICER.run(this.#held().encodeChunkAt(start), {
        signal,
        account,
        lane: 'long',
      });
      start = end;
      const leftMs = deadlineMs - this.#clock.monotonic();
      if (leftMs <= 0) this.#expire(tooSlow());
      const timer = this.#clock.setTimer(Math.max(0, Math.min(MAX_STALL_MS, leftMs)), () =>
        this.#expire(leftMs < MAX_STALL_MS ? tooSlow() : regionError('READER_STALLED', MAX_STALL_MS / 1_000)),
      );
      try {
        yield bytes;
      } finally {
        timer.cancel();
      }
    }
  }

  #expire(reason: Error): void {
    this.#list = undefined;
    this.#expiry.abort(reason);
  }

  #held(): ListChunks {
    if (this.#list === undefined) throw this.expired.reason;
    return this.#list;
  }
}

const tooSlow = (): Error => new Error(`the client has not read the list within ${MAX_REPLY_MS / 60_000} minutes`);
