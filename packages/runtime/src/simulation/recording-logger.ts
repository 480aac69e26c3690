import { FaultsImpl, type Faults } from '../logger/faults.js';
import type { LogFields, Logger, RecordLevel } from '../logger/logger.js';

export interface RecordedLine {
  readonly level: RecordLevel;
  readonly name: string;
  readonly message: string;
  readonly fields: LogFields;
}

/** Keeps all records in memory, including those of derived loggers. */
export class RecordingLogger implements Logger {
  readonly name: string;
  readonly lines: RecordedLine[];
  readonly faults: Faults;
  readonly #fields: LogFields;

  constructor(name = '', fields: LogFields = {}, lines: RecordedLine[] = [], faults: Faults = new FaultsImpl()) {
    this.name = name;
    this.#fields = fields;
    this.lines = lines;
    this.faults = faults;
  }

  trace(message: string, fields?: LogFields): void {
    this.#record('trace', message, fields);
  }

  debug(message: string, fields?: LogFields): void {
    this.#record('debug', message, fields);
  }

  info(message: string, fields?: LogFields): void {
    this.#record('info', message, fields);
  }

  warn(message: string, fields?: LogFields): void {
    this.#record('warn', message, fields);
  }

  error(message: string, fields?: LogFields): void {
    this.#record('error', message, fields);
  }

  isEnabled(): boolean {
    return true;
  }

  named(name: string): RecordingLogger {
    return new RecordingLogger(this.name === '' ? name : `${this.name}.${name}`, this.#fields, this.lines, this.faults);
  }

  with(fields: LogFields): RecordingLogger {
    return new RecordingLogger(this.name, { ...this.#fields, ...fields }, this.lines, this.faults);
  }

  /** Returns only the messages, of one level or all. */
  messages(level?: RecordLevel): string[] {
    return this.lines.filter((line) => level === undefined || line.level === level).map((line) => line.message);
  }

  #record(level: RecordLevel, message: string, fields: LogFields = {}): void {
    this.lines.push({ level, name: this.name, message, fields: { ...this.#fields, ...fields } });
  }
}
