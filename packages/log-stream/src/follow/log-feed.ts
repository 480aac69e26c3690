import { TimeSlicer, type Clock, type LogLevel } from '@steppe/runtime';
import { onAbort, WakeableSleep } from '@steppe/runtime/internal';
import { FormattedRecord } from '../hub/formatted-record.js';
import type { LogHub } from '../hub/log-hub.js';
import type { LineStyle } from '../hub/published-record.js';
import type { FeedGap, FeedItem, RecordQueue } from '../hub/record-queue.js';
import { SLICE_MS, type LogHistory, type SequenceRange } from '../history/log-history.js';
import type { StoredRecord } from '../history/stored-record.js';
import { rankOf } from '../record/log-level.js';
import { LogFilter, type LogFilterOptions } from './log-filter.js';

/** The start position of a reader. */
export type FeedStart =
  | { readonly kind: 'now' }
  /** The oldest available record. */
  | { readonly kind: 'oldest' }
  /** The record with this sequence number. */
  | { readonly kind: 'sequence'; readonly sequence: number }
  /** The first record at or after this time, in Unix milliseconds. */
  | { readonly kind: 'time'; readonly unixMs: number };

export interface FeedOptions extends LineStyle, LogFilterOptions {
  /** Threshold of this reader, independent of the agent's. */
  readonly level: LogLevel;
  readonly start: FeedStart;
  /** Limits the backlog to this many of the newest records. */
  readonly tail?: number;
  /** Whether to continue with new records; otherwise ends after the existing ones. */
  readonly follow: boolean;
  /** See `SubscribeOptions.maxRecords`. */
  readonly maxRecords?: number;
  /** See `SubscribeOptions.maxBytes`. */
  readonly maxBytes?: number;
}

export interface FeedDeps {
  readonly hub: LogHub;
  readonly clock: Clock;
  /** `undefined` if no records are kept; the past is then one gap. */
  readonly history: LogHistory | undefined;
  /** Once this has aborted, a feed ends as soon as it has no record left to deliver. */
  readonly ending?: AbortSignal;
}

/** Maximum number of items per batch. */
const BATCH = 256;
const EARLIER_RUN = 'records of an earlier run were lost in a crash, or have been deleted';
const UNSEARCHED = 'too long to be searched to its end with this pattern; use a shorter one, or a plain string';

/**
 * The past and live records of one reader in order. Each is delivered once or is part of a gap with its sequence
 * number. Records that exceed the reader's buffer are read from the history while it still has them.
 */
export class LogFeed {
  readonly #options: FeedOptions;
  readonly #deps: FeedDeps;
  readonly #filter: LogFilter;
  readonly #rank: number;
  readonly #live: number;
  readonly #queue: RecordQueue | undefined;
  readonly #pause: WakeableSleep;

  /** Collects records from now on, even before reading starts; the caller must {@link read} or {@link close} the feed. */
  constructor(options: FeedOptions, deps: FeedDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#pause = new WakeableSleep(deps);
    this.#filter = new LogFilter(options, deps);
    this.#rank = rankOf(options.level);
    this.#live = deps.hub.nextSequence;
    if (!options.follow) return;
    this.#queue = deps.hub.openQueue({
      ...options,
      accepts: (record) => this.#filter.accepts(record),
      onReadable: () => this.#pause.wake(),
    });
  }

  /** Frees the buffer. Idempotent. */
  close(): void {
    this.#queue?.close();
    this.#pause.wake();
  }

  /**
   * Ends after the past records unless the feed follows, or when the signal aborts, and frees all resources. Can be called
   * once.
   */
  async *read({ signal }: { readonly signal: AbortSignal }): AsyncGenerator<readonly FeedItem[]> {
    const { ending } = this.#deps;
    const subscriptions = [onAbort(signal, () => this.close()), onAbort(ending, () => this.#pause.wake())];
    try {
      const from = await this.#findFirstSequence(signal);
      if (from < this.#live) yield* this.#readRange({ from, to: this.#live - 1 }, signal);
      while (this.#queue !== undefined && !signal.aborted) {
        const lines: FeedItem[] = [];
        let item = this.#queue.take();
        while (item?.kind === 'line' && lines.push(item) < BATCH) item = this.#queue.take();
        if (lines.length > 0) yield lines;
        else if (item === undefined && ending?.aborted === true) return;
        else if (item === undefined) await this.#pause.wait();
        if (item?.kind !== 'gap') continue;
        // The history may still have the records that exceeded the buffer.
        if (this.#deps.history === undefined) yield [item];
        else yield* this.#readRange(item, signal);
      }
    } finally {
      for (const unsubscribe of subscriptions) unsubscribe();
      this.close();
    }
  }

  async #findFirstSequence(signal: AbortSignal): Promise<number> {
    const { tail } = this.#options;
    const { history } = this.#deps;
    const from = await this.#findStart(signal);
    if (tail === undefined) return from;
    const accepts = (stored: StoredRecord): boolean => this.#judge(this.#formatted(stored)) !== false;
    return history?.tail(tail, { from, to: this.#live - 1, accepts }, { signal }) ?? this.#live;
  }

  async #findStart(signal: AbortSignal): Promise<number> {
    const { start, tail } = this.#options;
    const { history } = this.#deps;
    switch (start.kind) {
      case 'sequence':
        return start.sequence;
      case 'now':
        // A tail selects past records, so the search for them starts at the beginning.
        return tail === undefined ? this.#live : 0;
      case 'oldest':
        return history?.sequenceAt(0, { signal }) ?? this.#live;
      case 'time':
        return history?.sequenceAt(start.unixMs, { signal }) ?? this.#live;
    }
  }

  /** Reads a range of records from the history, with gaps for missing ones. */
  async *#readRange(range: SequenceRange, signal: AbortSignal): AsyncGenerator<readonly FeedItem[]> {
    const { clock, history } = this.#deps;
    const slicer = new TimeSlicer(clock, SLICE_MS);
    let next = range.from;
    if (history !== undefined) {
      for await (const batch of history.read(range.from, { signal })) {
        let items: FeedItem[] = [];
        for (const stored of batch) {
          if (stored.sequence > range.to) break;
          items.push(...this.#gaps({ from: next, to: stored.sequence - 1 }));
          next = stored.sequence + 1;
          const item = this.#itemOf(stored);
          if (item !== undefined) items.push(item);
          if (!slicer.isOver) continue;
          if (items.length > 0) yield items;
          items = [];
          await slicer.next();
          if (signal.aborted) return;
        }
        if (items.length > 0) yield items;
        if (signal.aborted) return;
        if ((batch.at(-1)?.sequence ?? 0) >= range.to) break;
      }
    }
    if (signal.aborted) return;
    const rest = this.#gaps({ from: next, to: range.to });
    if (rest.length > 0) yield rest;
  }

  #gaps(range: SequenceRange): readonly FeedGap[] {
    if (range.from > range.to) return [];
    const { history } = this.#deps;
    return (history?.unkept(range) ?? [range]).map(({ from, to }) => {
      const gap = { kind: 'gap', from, to, lost: to - from + 1 } as const;
      // Each run skips numbers at its start, so the size of this range is no count of records.
      return from < (history?.firstSequence ?? 0) ? { ...gap, reason: EARLIER_RUN } : gap;
    });
  }

  #itemOf(stored: StoredRecord): FeedItem | undefined {
    const { sequence } = stored;
    const record = this.#formatted(stored);
    const verdict = this.#judge(record);
    if (verdict === 'unknown') return { kind: 'gap', from: sequence, to: sequence, lost: 1, reason: UNSEARCHED };
    return verdict ? { kind: 'line', sequence, line: record.bytes(this.#options) } : undefined;
  }

  #judge(record: FormattedRecord): boolean | 'unknown' {
    return rankOf(record.record.level) >= this.#rank && this.#filter.acceptsInOwnTime(record);
  }

  #formatted({ sequence, record }: StoredRecord): FormattedRecord {
    return new FormattedRecord(sequence, record, this.#deps.hub.formats);
  }
}
