import type { Clock, LogLevel } from '@steppe/runtime';
import type { RecordSink } from '../hub/log-hub.js';
import type { PublishedRecord } from '../hub/published-record.js';
import type { LogHistory, SequenceRange, TailQuery } from './log-history.js';
import { decodeStoredRecord, encodeStoredRecord, type StoredRecord } from './stored-record.js';

/** Maximum number of records per batch. */
const BATCH = 256;

export interface MemoryRingOptions {
  /** Maximum total size of the records as text, in bytes. */
  readonly maxBytes: number;
  /** Milliseconds after which a record expires; 0 means never. */
  readonly maxAgeMs: number;
  /** Records from this level are kept even if no reader needs them; default the agent's level. */
  readonly level?: LogLevel;
}

/** Records are kept as text, because objects they refer to may change later. */
interface Kept {
  readonly sequence: number;
  readonly time: number;
  readonly line: string;
}

/** Keeps the newest records in memory, limited in bytes and age, for agents without persistence. */
export class MemoryRing implements RecordSink, LogHistory {
  readonly level?: LogLevel;
  readonly firstSequence: number;
  readonly #options: MemoryRingOptions;
  readonly #clock: Clock;
  /** Oldest first; records before {@link #start} are deleted. */
  #records: Kept[] = [];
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

  write({ sequence, record }: PublishedRecord): void {
    this.#next = sequence + 1;
    const line = encodeStoredRecord(sequence, record);
    this.#records.push({ sequence, time: record.time, line });
    this.#bytes += line.length;
    this.#forget();
  }

  async *read(from: number, { signal }: { readonly signal: AbortSignal }): AsyncGenerator<readonly StoredRecord[]> {
    const records = this.#kept().filter(({ sequence }) => sequence >= from);
    for (let at = 0; at < records.length && !signal.aborted; at += BATCH) yield decoded(records.slice(at, at + BATCH));
  }

  async sequenceAt(unixMs: number): Promise<number> {
    return this.#kept().find(({ time }) => time >= unixMs)?.sequence ?? this.#next;
  }

  async tail(count: number, { from, to, accepts }: TailQuery): Promise<number> {
    if (count <= 0) return to + 1;
    const inRange = this.#kept().filter(({ sequence }) => sequence >= from && sequence <= to);
    const accepted = decoded(inRange).filter(accepts);
    return (accepted.at(-count) ?? accepted[0])?.sequence ?? to + 1;
  }

  unkept(range: SequenceRange): readonly SequenceRange[] {
    return [range];
  }

  #kept(): readonly Kept[] {
    this.#forget();
    return this.#records.slice(this.#start);
  }

  #forget(): void {
    const { maxBytes, maxAgeMs } = this.#options;
    const oldestTime = maxAgeMs > 0 ? this.#clock.now() - maxAgeMs : -Infinity;
    for (let oldest = this.#records[this.#start]; oldest !== undefined; oldest = this.#records[this.#start]) {
      if (this.#bytes <= maxBytes && oldest.time >= oldestTime) break;
      this.#bytes -= oldest.line.length;
      this.#start += 1;
    }
    // Compaction takes linear time, so it is amortized over many deletions.
    if (this.#start * 2 > this.#records.length) {
      this.#records = this.#records.slice(this.#start);
      this.#start = 0;
    }
  }
}

const decoded = (records: readonly Kept[]): readonly StoredRecord[] =>
  records.map(({ line }) => decodeStoredRecord(line.trimEnd())).filter((record) => record !== undefined);
