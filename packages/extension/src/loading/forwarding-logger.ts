import type { LogFields, Logger, RecordLevel } from '@steppe/runtime';
import { mergeFields } from '@steppe/values/log-values/internal';

/** Where the records of a logger and of those derived from it go. */
export interface LogTarget {
  readonly isEnabled: (level: RecordLevel) => boolean;
  readonly write: (names: readonly string[], level: RecordLevel, message: string, fields: LogFields) => void;
}

/** A logger for code that runs before the agent's log exists, or outside of an agent. */
export class ForwardingLogger implements Logger {
  readonly #target: LogTarget;
  readonly #names: readonly string[];
  readonly #fields: LogFields;

  constructor(target: LogTarget, names: readonly string[], fields: LogFields = {}) {
    this.#target = target;
    this.#names = names;
    this.#fields = fields;
  }

  get name(): string {
    return this.#names.join('.');
  }

  readonly trace = this.#writer('trace');
  readonly debug = this.#writer('debug');
  readonly info = this.#writer('info');
  readonly warn = this.#writer('warn');
  readonly error = this.#writer('error');

  isEnabled(level: RecordLevel): boolean {
    return this.#target.isEnabled(level);
  }

  named(name: string): Logger {
    return new ForwardingLogger(this.#target, [...this.#names, name], this.#fields);
  }

  with(fields: LogFields): Logger {
    return new ForwardingLogger(this.#target, this.#names, mergeFields(this.#fields, fields));
  }

  #writer(level: RecordLevel): (message: string, fields?: LogFields) => void {
    return (message, fields) => {
      if (this.isEnabled(level)) this.#target.write(this.#names, level, message, mergeFields(this.#fields, fields));
    };
  }
}
