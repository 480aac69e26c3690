import type { LogLevel } from '@steppe/runtime';

export interface SubscribeOptions {
  /** Threshold of this subscription, independent of the agent's; `off` receives nothing. */
  readonly level: LogLevel;
  /** JSON lines instead of text; default false. */
  readonly json?: boolean;
  /** Prints the caller's file and line; default false. While any reader requests it, each record captures a stack frame. */
  readonly location?: boolean;
  /** Maximum number of records buffered for a slow reader; default 16,384, so that a synchronous burst fits. */
  readonly maxRecords?: number;
  /** Maximum number of bytes buffered for a slow reader; default 4 MiB. */
  readonly maxBytes?: number;
  /** Called inside the log call when the empty buffer gets a record. Must not read, log or throw. */
  readonly onReadable?: () => void;
  /** Called inside the log call when the buffer is full: the last chance to read before records are dropped. */
  readonly onFull?: () => void;
}

/** The log as seen by one reader: formatted lines in order, and the number of those that did not fit. */
export interface LogSubscription {
  /** Removes and returns the oldest line as UTF-8 with its line feed; `undefined` if there is none. */
  take(): Uint8Array | undefined;
  /** Number of waiting lines. */
  readonly size: number;
  /** Records lost since the last {@link reportDropped}. */
  readonly dropped: number;
  /**
   * Queues `[WARN] Monitor dropped <n> logs during monitor request` and resets the count; does nothing if no record was
   * lost. Reports that the reader has not taken are added up.
   */
  reportDropped(): void;
  /** Frees the buffer and stops receiving records. Idempotent. */
  close(): void;
}
