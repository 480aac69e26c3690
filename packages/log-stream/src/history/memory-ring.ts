import { TimeSlicer, type Clock, type LogLevel } from '@steppe/runtime';
import { FormattedRecord, PRINTS_AT_ONCE } from '../hub/formatted-record.js';
import type { RecordSink } from '../hub/log-hub.js';
import type { PublishedRecord } from '../hub/published-record.js';
import { SLICE_MS, type LogHistory, type SequenceRange, type TailQuery } from './log-history.js';
import { RecordBlock } from './record-block.js';
import type { StoredRecord } from './stored-record.js';

export interface MemoryRingOptions {
  /** Maximum total size of the records as text, in bytes. */
  readonly maxBytes: number;
  /** Milliseconds after which a record expires; 0 means never. */
  readonly maxAgeMs: number;
  /** Records from this level are kept even if no reader needs them; default the agent's level. */
  readonly level?: LogLevel | undefined;
}

/** Keeps the newest records in memory, limited in bytes and age, for agents without persistence. */
export class MemoryRing implements RecordSink, LogHistory {
  readonly [PRINTS_AT_ONCE] = true;
  readonly level?: LogLevel;
  readonly firstSequence: number;
  readonly #options: MemoryRingOptions;
  readonly #clock: Clock;
  /** Oldest first; the records of the first block before {@link #start} are deleted. */
  readonly #blocks: RecordBlock[] = [];
  #deleted: RecordBlock | undefined;
  #start = 0;
  #bytes = 0;
  #next: number;

  constructor(options: MemoryRingOptions, { clock }: { readonly clock: Clock }) {
    this.#options = options;
    this.#clock = clock;
    if (options.level !== undefined) this.level = options.level;
    // Sequence numbers based on the current time are not reused after a restart.
    this.firstSequence = Math.floor(clock.now()) * 1_000;
    this.#next = this.firstSequence;
  }

  write(published: PublishedRecord): void {
    this.#next = published.sequence + 1;
    let block = this.#blocks[this.#blocks.length - 1];
    if (block === undefined || block.isFull) {
      this.#blocks.push((block = new RecordBlock(this.#deleted)));
      this.#deleted = undefined;
    }
    // A record that is larger than the ring is left out, because it would only displace all others.
    this.#bytes += block.add(published.sequence, FormattedRecord.listedOf(published), this.#options.maxBytes);
    if (block.length === 0) this.#blocks.pop();
    // Only whole blocks free memory, and readers forget for themselves.
    if (block.isFull) this.#forget();
  }

  async *read(from: number, { signal }: { readonly signal: AbortSignal }): AsyncGenerator<readonly StoredRecord[]> {
    for (const readBatch of this.#batches({ from, to: this.#next - 1 })) {
      if (signal.aborted) return;
      yield readBatch();
    }
  }

  async sequenceAt(unixMs: number): Promise<number> {
    this.#forget();
    for (const [n, block] of this.#blocks.entries()) {
      for (let at = n === 0 ? this.#start : 0; at < block.length; at += 1)
        if (block.timeAt(at) >= unixMs) return block.sequenceAt(at);
    }
    return this.#next;
  }

  async tail(
    count: number,
    { from, to, accepts }: TailQuery,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): Promise<number> {
    const slicer = new TimeSlicer(this.#clock, SLICE_MS);
    let [first, missing] = [to + 1, count];
    for (const readBatch of this.#batches({ from, to }).toReversed()) {
      for (const stored of readBatch().toReversed()) {
        if (missing <= 0 || signal?.aborted === true) return first;
        if (accepts(stored)) [first, missing] = [stored.sequence, missing - 1];
        if (slicer.isOver) await slicer.next();
      }
    }
    return first;
  }

  unkept(range: SequenceRange): readonly SequenceRange[] {
    return [range];
  }

  /** A function for each block with records in the range, which decodes them. */
  #batches(range: SequenceRange): readonly (() => StoredRecord[])[] {
    this.#forget();
    const from = Math.max(range.from, this.#blocks[0]?.sequenceAt(this.#start) ?? 0);
    const isWanted = (sequence: number): boolean => sequence >= from && sequence <= range.to;
    return this.#blocks
      .filter((block) => block.sequenceAt(0) <= range.to && block.sequenceAt(block.length - 1) >= from)
      .map((block) => block.lend(isWanted));
  }

  #forget(): void {
    const { maxBytes, maxAgeMs } = this.#options;
    const oldestTime = maxAgeMs > 0 ? this.#clock.now() - maxAgeMs : -Infinity;
    for (let block = this.#blocks[0]; block !== undefined; block = this.#blocks[0]) {
      if (this.#bytes <= maxBytes && block.timeAt(this.#start) >= oldestTime) return;
      this.#bytes -= block.sizeAt(this.#start);
      this.#start += 1;
      if (this.#start < block.length) continue;
      this.#deleted = this.#blocks.shift();
      this.#start = 0;
    }
  }
}
