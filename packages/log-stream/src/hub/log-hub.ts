import type { Logger, LogLevel, RecordLevel } from '@steppe/runtime';
import type { LoggerLevel } from '../level/logger-levels.js';
import type { LineFormats } from './formatted-record.js';
import type { PublishedRecord } from './published-record.js';
import type { QueueOptions, RecordQueue } from './record-queue.js';
import type { LogSubscription, SubscribeOptions } from './subscription.js';

/** Level and format of the agent's own output. */
export interface LogHubOptions {
  /** The agent's own threshold, `log_level`. Streams have their own and ignore it. */
  readonly level: LogLevel;
  /** JSON lines for the sinks, `log_json`; default false. */
  readonly json?: boolean;
  /**
   * Prints the caller's file and line to the sinks, `log_include_location`; default false, because capturing it is
   * expensive.
   */
  readonly includeLocation?: boolean;
  /** Adds `<key>.stack` and simple properties such as `<key>.code` for each error in a record; default false, as in hclog. */
  readonly errorStacks?: boolean;
  /**
   * Further keys whose values are replaced with `<redacted>`, at any depth and in any letter case. An entry can be a path, as in
   * pino: `user.pin`, `cards[*].number`.
   */
  readonly redact?: readonly string[];
  /** Finds the source map of a script, for the caller's position; default those that `--enable-source-maps` has loaded. */
  readonly findSourceMap?: (url: string) => { findEntry(line: number, column: number): object } | undefined;
  /** Returns the minutes east of UTC at a given time (Unix milliseconds); default the time zone of the process. */
  readonly zoneOffsetMinutes?: (unixMs: number) => number;
}

/**
 * An output for the agent's own log lines, such as stderr or a file. Called synchronously for each record, so it must
 * neither block nor log. Errors are counted and otherwise ignored.
 *
 * Also a contribution point: a module can bind sinks, which get every record from the start of the agent. If `write` of
 * a bound sink returns a promise, the next line follows when it resolves.
 */
export interface LogSink {
  /** A higher threshold for this sink only; the agent's level always applies, too. Default: the agent's level. */
  readonly level?: LogLevel;
  /** @param line - one record as text with its line feed; it may span several lines */
  write(line: string, level: RecordLevel): unknown;
  /** Called once for a bound sink when the agent has stopped and all lines have been written. */
  close?(): void | Promise<void>;
}

/**
 * A sink for structured records. Called like a {@link LogSink}, but for every record that the hub accepts for any reader.
 * Also a contribution point.
 */
export interface RecordSink {
  /** Makes the hub accept records from this level for this sink; default the agent's level. */
  readonly level?: LogLevel;
  /** The lowest sequence number that this sink accepts for the next record; default any. */
  readonly firstSequence?: number;
  write(record: PublishedRecord): unknown;
  /** See {@link LogSink.close}. */
  close?(): void | Promise<void>;
}

/**
 * The central log of one agent: every subsystem logs to it, and every output and stream reads from it. Producers never
 * wait: sinks are called immediately, and each subscriber has its own bounded buffer.
 */
export interface LogHub {
  /** The agent's own threshold. */
  readonly level: LogLevel;
  /** Changes the agent's own threshold; running subscriptions keep theirs. */
  setLevel(level: LogLevel): void;
  /**
   * A logger that writes to this hub. Root names are `agent`, `nomad`, `client` and `http`; an empty name is not printed.
   */
  logger(name: string): Logger;
  /** Adds an output. @returns a function that removes it again */
  addSink(sink: LogSink): () => void;
  /** Adds a sink for structured records. @returns a function that removes it again */
  addRecordSink(sink: RecordSink): () => void;
  /** Opens a bounded buffer of numbered lines, starting at {@link nextSequence}. The caller must close it. */
  openQueue(options: QueueOptions): RecordQueue;
  /** Sequence number of the next record. */
  readonly nextSequence: number;
  /** The line formats, for printing records that do not come from the hub. */
  readonly formats: LineFormats;
  /** Temporary overrides of the agent's own threshold. */
  readonly loggerLevels: readonly LoggerLevel[];
  /**
   * Temporarily sets a different threshold for a logger and its descendants; streams keep theirs.
   * @param ms - more than 0. @throws LOGGER_LEVELS_FULL, LOGGER_NAME_INVALID
   */
  setLoggerLevel(logger: string, level: LogLevel, ms: number): LoggerLevel;
  /** Removes a temporary threshold early. @returns whether there was one */
  clearLoggerLevel(logger: string): boolean;
  /** Opens a bounded buffer of formatted lines, starting now (no backlog). The caller must close it. */
  subscribe(options: SubscribeOptions): LogSubscription;
  /** Number of open subscriptions and queues. */
  readonly subscribers: number;
}
