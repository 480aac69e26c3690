import type { LogFields, RecordLevel } from '@steppe/runtime';
import type { CallSite } from './call-site.js';

/** One log record before formatting. */
export interface LogRecord {
  readonly level: RecordLevel;
  /** Unix milliseconds; the fraction holds the microseconds. */
  readonly time: number;
  /** Dot-joined logger name; may be empty. */
  readonly name: string;
  readonly message: string;
  /** Fields added by `with`, sorted by key, one entry per key. */
  readonly implied: readonly LogField[];
  /** Fields passed to the log call, in call order. */
  readonly fields: LogFields;
  /** Position of the log call; captured only while a reader or sink needs it. */
  readonly callSite?: CallSite | undefined;
}

export type LogField = readonly [key: string, value: unknown];

/** Formats a record as a line with its line feed. */
export type LineFormat = (record: LogRecord, options: LineFormatOptions) => string;

export interface LineFormatOptions {
  /** Whether to print the caller, if the record has one. */
  readonly location: boolean;
  /** JSON only: prints the record's sequence number as `@seq`. */
  readonly sequence?: number;
}
