import type { Faults } from './faults.js';

/** From most to least verbose. `off` disables all records. */
export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'off'] as const;

export type LogLevel = (typeof LOG_LEVELS)[number];

/** The level of a record: any level except `off`. */
export type RecordLevel = Exclude<LogLevel, 'off'>;

const LEVEL_ALIASES: Readonly<Record<string, LogLevel | undefined>> = { err: 'error', warning: 'warn' };

/** Parses a level name, ignoring case and surrounding spaces; returns `undefined` if it is invalid. */
export function parseLogLevel(text: string): LogLevel | undefined {
  const given = text.trim().toLowerCase();
  const name = LEVEL_ALIASES[given] ?? given;
  return (LOG_LEVELS as readonly string[]).includes(name) ? (name as LogLevel) : undefined;
}

/** Structured data of a record, printed in insertion order as `key=value`. */
export type LogFields = Readonly<Record<string, unknown>>;

/**
 * A named logger. Messages are constant lower-case text; variable data belongs in the fields. Never log a secret
 * directly: `Secret` prints a redacted value.
 */
export interface Logger {
  /** Separated by dots, such as `nomad.gossip`. */
  readonly name: string;
  /** Shared by all loggers of an agent. A part that logs a lasting failure also records it here. */
  readonly faults?: Faults | undefined;
  trace(message: string, fields?: LogFields): void;
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** Whether any sink consumes records of this level. Only needed to skip expensive computations. */
  isEnabled(level: RecordLevel): boolean;
  /** Returns a logger with `name` appended after a dot. */
  named(name: string): Logger;
  /** Returns a logger that adds `fields` to all records. */
  with(fields: LogFields): Logger;
}

/** Discards all records. The default logger of every package when it is used on its own. */
export const silentLogger: Logger = Object.freeze({
  name: '',
  trace: () => undefined,
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  isEnabled: () => false,
  named: () => silentLogger,
  with: () => silentLogger,
});
