import type { StoredRecord } from './stored-record.js';

/** Time slice for reading past records, in milliseconds. */
export const SLICE_MS = 10;

/** A range of sequence numbers, both ends inclusive. */
export interface SequenceRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Past records by sequence number. The numbers are contiguous while an agent runs; see {@link unkept} for missing
 * records.
 */
export interface LogHistory {
  /** The first sequence number of this run. Default: there was no earlier run. */
  readonly firstSequence?: number;
  /**
   * Reads records from sequence number `from` up to the newest one at the time of the call, oldest first. Yields
   * batches, so that other work can run in between. Ends early when the signal aborts.
   */
  read(from: number, options: { readonly signal: AbortSignal }): AsyncIterable<readonly StoredRecord[]>;
  /**
   * Sequence number of the first record at or after this time (Unix milliseconds); the next number if there is none.
   */
  sequenceAt(unixMs: number, options: { readonly signal: AbortSignal }): Promise<number>;
  /**
   * Sequence number of the first of the last `count` records in the range that `accepts` matches, or of all if there
   * are fewer; `to` + 1 if none match.
   */
  tail(count: number, query: TailQuery, options: { readonly signal: AbortSignal }): Promise<number>;
  /**
   * Splits a range of missing records into the numbers that records actually had, without those skipped between two runs.
   */
  unkept(range: SequenceRange): readonly SequenceRange[];
}

export interface TailQuery extends SequenceRange {
  readonly accepts: (record: StoredRecord) => boolean;
}
