import { AbortScope, onAbort } from '@steppe/runtime/internal';
import type { ByteSink } from '../monitor/byte-sink.js';
import { createItemWriter, type FollowEncoding } from './item-writer.js';
import { LogFeed, type FeedDeps, type FeedOptions } from './log-feed.js';

export interface FollowOptions extends Omit<FeedOptions, 'numbered'> {
  readonly encoding: FollowEncoding;
}

/** Streams past and live log records to one reader. Steppe only: Nomad's monitor has no past records. */
export class FollowStream {
  readonly #options: FollowOptions;
  readonly #deps: FeedDeps;

  constructor(options: FollowOptions, deps: FeedDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Resolves at the end of the records or when the signal aborts, after freeing all resources. Includes everything logged
   * after the call. Rejects with errors of the sink or the history.
   */
  async run(sink: ByteSink, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    if (signal.aborted) return;
    const { encoding, ...options } = this.#options;
    const { clock } = this.#deps;
    const json = options.json || encoding === 'ndjson';
    const feed = new LogFeed({ ...options, json, numbered: encoding === 'ndjson' }, this.#deps);
    // An error of the sink in a timer must end the stream like an error here.
    const failed = new AbortController();
    const guarded: ByteSink = {
      write: (bytes) => {
        try {
          return sink.write(bytes);
        } catch (error) {
          failed.abort(error);
          return true;
        }
      },
      onDrain: (callback) => sink.onDrain(callback),
    };
    const writer = createItemWriter(encoding, { json }, { clock, sink: guarded });
    const scope = new AbortScope({ signals: [signal, failed.signal] });
    const over = scope.signal;
    onAbort(over, () => writer.close());
    try {
      for await (const items of feed.read({ signal: over })) await writer.write(items);
      if (!over.aborted) await writer.end();
    } finally {
      scope.release();
      writer.close();
      feed.close();
    }
    if (failed.signal.aborted) throw failed.signal.reason;
  }
}
