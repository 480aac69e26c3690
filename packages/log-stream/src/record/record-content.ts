import type { LogFields } from '@steppe/runtime';
import { isError, type Redactor } from '@steppe/values/log-values/internal';
import { textValue } from '../format/text-value.js';
import { isSearched, withErrorDetails } from './error-details.js';
import type { LogField } from './log-record.js';

/**
 * Turns the arguments of a log call into the parts of a record, without credentials. Callers in JavaScript may pass an error
 * or an object as the message, as with pino, and an error or a text in place of the fields.
 */
export class RecordContent {
  readonly #redactor: Redactor;
  /** A busy logger repeats its message. */
  #lastMessage = '';

  constructor(redactor: Redactor) {
    this.#redactor = redactor;
  }

  message(message: unknown): string {
    if (typeof message !== 'string') return textValue(this.#redactor.value(message));
    return message === this.#lastMessage ? message : (this.#lastMessage = this.#redactor.text(message));
  }

  /** The objects of a logger may have gained credentials since it was created. */
  implied(implied: readonly LogField[]): readonly LogField[] {
    if (implied.length === 0 || !implied.some(hasObject)) return implied;
    return implied.map(([key, value]) => [key, this.#redactor.field(key, value)]);
  }

  fields(fields: LogFields): LogFields {
    if (typeof fields === 'string') return this.#redactor.fields({ message: fields });
    return this.#redactor.fields(isError(fields) ? { error: fields } : fields);
  }

  /** Adds the stacks of the errors among the fields, and in the message. */
  detailedFields(message: unknown, fields: LogFields): LogFields {
    const redactor = this.#redactor;
    const { errors } = redactor;
    const named = this.fields(fields);
    if (typeof message !== 'object' || message === null)
      return redactor.errors === errors ? named : withErrorDetails(named, redactor);
    const first = isError(message) || isSearched(message) ? this.fields(message as LogFields) : {};
    const detailed = withErrorDetails(first, redactor);
    return withErrorDetails(detailed === first ? named : { ...detailed, ...named }, redactor);
  }
}

const hasObject = (field: LogField): boolean => typeof field[1] === 'object';
