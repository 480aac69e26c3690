import type { LogRecord } from '../record/log-record.js';

/** The line format that a reader requests. */
export interface LineStyle {
  readonly json: boolean;
  readonly location: boolean;
  /** JSON only: includes the record's sequence number in the line as `@seq`; default false. */
  readonly numbered?: boolean;
}

/** A record that the hub has accepted. */
export interface PublishedRecord {
  /** The sequence number. The first one of a run is based on the current time, so that numbers are never reused. */
  readonly sequence: number;
  readonly record: LogRecord;
  /** The formatted line with its line feed. Each format is rendered only once. */
  line(style: LineStyle): string;
  /** The formatted line as UTF-8. Must not be modified. */
  bytes(style: LineStyle): Uint8Array;
}
