import { regionError } from '@steppe/region';
import type { Clock } from '@steppe/runtime';
import { SystemClock } from '@steppe/runtime';
import type { SliceOptions } from '@steppe/runtime/internal';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import type { ListChunks } from './list-body.js';

/** A reader that accepts nothing for this long loses its list, which keeps an old snapshot in memory. */
const MAX_STALL_MS = 60_000;

/** The body of one reply with a large list. Each chunk is encoded only when the reader has accepted the last one. */
export class ListReader implements AsyncIterable<Uint8Array> {
  #list: ListChunks | undefined;
  readonly #options: Pick<SliceOptions, 'signal'>;
  readonly #clock: Clock;

  constructor(list: ListChunks, options: Pick<SliceOptions, 'signal'>, clock: Clock = new SystemClock()) {
    this.#list = list;
    this.#options = options;
    this.#clock = clock;
  }

  /** @throws READER_STALLED, or the reason of the signal */
  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    const { signal } = this.#options;
    const { length } = this.#held();
    for (let start = 0; start < length; ) {
      // Even a chunk that is ready waits for its turn, because sending it takes time too.
      await REQUEST_SLICER.next('long');
      signal?.throwIfAborted();
      const { bytes, end } = await REQUEST_SLICER.run(this.#held().chunkAt(start), { signal, lane: 'long' });
      start = end;
      const stalled = this.#clock.setTimer(MAX_STALL_MS, () => (this.#list = undefined));
      try {
        yield bytes;
      } finally {
        stalled.cancel();
      }
    }
  }

  #held(): ListChunks {
    if (this.#list === undefined) throw regionError('READER_STALLED', MAX_STALL_MS / 1_000);
    return this.#list;
  }
}
