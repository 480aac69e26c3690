import type { LogLevel } from '@steppe/runtime';
import type { LineStyle, PublishedRecord } from './published-record.js';

// Nomad buffers 512 records, which would drop most of a synchronous burst.
const MAX_RECORDS = 16_384;
const MAX_BYTES = 4 * 1024 * 1024;

export interface QueueOptions extends LineStyle {
  /** Threshold of this reader, independent of the agent's. */
  readonly level: LogLevel;
  /** Selects the records to keep. Called inside the log call; a record with the result `unknown` counts as lost. */
  readonly accepts?: (record: PublishedRecord) => boolean | 'unknown';
  /** See `SubscribeOptions.maxRecords`. */
  readonly maxRecords?: number;
  /** See `SubscribeOptions.maxBytes`. */
  readonly maxBytes?: number;
  /** Called inside the log call when the empty queue gets an item. Must not take items, log or throw. */
  readonly onReadable?: () => void;
}

/** A record for a reader, or a gap in place of missing ones. */
export type FeedItem = FeedLine | FeedGap;

export interface FeedLine {
  readonly kind: 'line';
  readonly sequence: number;
  /** UTF-8 with its line feed. */
  readonly line: Uint8Array;
}

/** A range of sequence numbers, both ends inclusive, that will not be delivered. */
export interface FeedGap {
  readonly kind: 'gap';
  readonly from: number;
  readonly to: number;
  /** Number of them that matched the reader's filter; an upper bound if some could not be checked. */
  readonly lost: number;
  /** Why it is not known whether the range had records that match. Default: they were lost. */
  readonly reason?: string;
}

/** The numbered records of one reader in order, with gaps in place of those that did not fit. */
export interface RecordQueue {
  /** The oldest item not yet taken. */
  take(): FeedItem | undefined;
  /** Frees the buffer and stops receiving records. Idempotent. */
  close(): void;
}

export interface QueueEvents {
  readonly onClose: () => void;
  readonly onLoss: () => void;
  /** See `SubscribeOptions.onFull`. */
  readonly onFull?: (() => void) | undefined;
}

export class RecordQueueImpl implements RecordQueue {
  /** The number of waiting lines. At most one gap precedes each. */
  lines = 0;
  readonly #options: QueueOptions;
  readonly #events: QueueEvents;
  /** The newer items, and the older ones in reverse, because `shift` would move all items of a long list. */
  #newer: FeedItem[] = [];
  #older: FeedItem[] = [];
  #bytes = 0;
  #closed = false;

  constructor(options: QueueOptions, events: QueueEvents) {
    const { maxRecords = MAX_RECORDS } = options;
    if (!Number.isInteger(maxRecords) || maxRecords < 1)
      throw new RangeError(`maxRecords must be a positive integer: ${maxRecords}`);
    this.#options = options;
    this.#events = events;
  }

  /** Called by the hub for each record that passes the threshold. */
  push(record: PublishedRecord): void {
    const verdict = this.#options.accepts?.(record) ?? true;
    if (verdict === false) return;
    const { sequence } = record;
    const line = verdict === 'unknown' ? undefined : record.bytes(this.#options);
    if (line !== undefined && !this.#fits(line)) this.#events.onFull?.();
    if (this.#closed) return;
    const wasEmpty = this.#newer.length + this.#older.length === 0;
    if (line !== undefined && this.#fits(line)) {
      this.#newer.push({ kind: 'line', sequence, line });
      this.lines += 1;
      this.#bytes += line.length;
    } else {
      const gap = this.#newer.at(-1)?.kind === 'gap' ? (this.#newer.pop() as FeedGap) : undefined;
      this.#newer.push({ kind: 'gap', from: gap?.from ?? sequence, to: sequence, lost: (gap?.lost ?? 0) + 1 });
      this.#events.onLoss();
    }
    if (wasEmpty) this.#options.onReadable?.();
  }

  take(): FeedItem | undefined {
    if (this.#older.length === 0 && this.#newer.length > 0) [this.#older, this.#newer] = [this.#newer.toReversed(), []];
    const item = this.#older.pop();
    if (item?.kind !== 'line') return item;
    this.lines -= 1;
    this.#bytes -= item.line.length;
    return item;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#newer.length = this.#older.length = this.lines = 0;
    this.#events.onClose();
  }

  #fits({ length }: Uint8Array): boolean {
    const { maxRecords = MAX_RECORDS, maxBytes = MAX_BYTES } = this.#options;
    return this.lines < maxRecords && this.#bytes + length <= maxBytes;
  }
}
