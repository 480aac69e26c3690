import type { ByteSink } from '../monitor/byte-sink.js';
import { streamTo } from '../monitor/gated-sink.js';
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
    await streamTo(sink, signal, async (out) => {
      const feed = new LogFeed({ ...options, json, numbered: encoding === 'ndjson' }, this.#deps);
      const writer = createItemWriter(encoding, { json }, { clock, out });
      try {
        for await (const items of feed.read({ signal: out.over })) await writer.write(items);
        await writer.end();
      } finally {
        writer.close();
        feed.close();
      }
    });
  }
}
