import type { LogFields, RecordLevel } from '@steppe/runtime';
import { isError, type Redactor } from '@steppe/values/log-values/internal';
import { textValue } from '../format/text-value.js';
import { isSearched, withErrorDetails } from './error-details.js';
import { ImpliedFields } from './implied-fields.js';
import { ListedRecord } from './listed-record.js';

/** Data shared by all records of one logger. */
export interface RecordSource {
  readonly name: string;
  readonly implied: ImpliedFields;
}

/**
 * Turns the arguments of a log call into the parts of a record, without credentials. Callers in JavaScript may pass an error
 * or an object as the message, as with pino, and an error or a text in place of the fields.
 */
export class RecordContent {
  readonly #redactor: Redactor;
  readonly #errorStacks: boolean;

  constructor(redactor: Redactor, errorStacks: boolean) {
    this.#redactor = redactor;
    this.#errorStacks = errorStacks;
  }

  record(
    { name, implied }: RecordSource,
    level: RecordLevel,
    time: number,
    message: unknown,
    fields: LogFields,
  ): ListedRecord {
    const redactor = this.#redactor;
    const isText = typeof message === 'string';
    const text = isText ? redactor.text(message) : textValue(redactor.value(message));
    const ofLogger = implied.hasObjects ? this.#redactAgain(implied) : implied;
    let given = fields;
    try {
      if (isText && Object.getPrototypeOf(fields) === Object.prototype) {
        const record = new ListedRecord(level, time, name, text, ofLogger, fields);
        if (this.#redactInPlace(record)) return record;
        given = record.fields;
      }
    } catch {
      // The redactor copes with `null`, and with a proxy that refuses to list its keys.
    }
    const shown = this.#errorStacks ? this.#detailedFields(message, given) : this.#fields(given);
    return new ListedRecord(level, time, name, text, ofLogger, shown);
  }

  /** The objects of a logger may have gained credentials since it was created. */
  #redactAgain({ fields }: ImpliedFields): ImpliedFields {
    return new ImpliedFields(fields.map(([key, value]) => [key, this.#redactor.field(key, value)]));
  }

  /** @returns whether that was enough, as it is for nearly all records */
  #redactInPlace({ list, values }: ListedRecord): boolean {
    const redactor = this.#redactor;
    if (list.examinedBy !== redactor) [list.examinedBy, list.isOrdinary] = [redactor, redactor.areOrdinary(list.keys)];
    return redactor.redactListed(list.keys, values, list.isOrdinary);
  }

  #fields(fields: LogFields): LogFields {
    if (typeof fields === 'string') return this.#redactor.fields({ message: fields });
    return this.#redactor.fields(isError(fields) ? { error: fields } : fields);
  }

  /** Adds the stacks of the errors among the fields, and in the message. */
  #detailedFields(message: unknown, fields: LogFields): LogFields {
    const redactor = this.#redactor;
    const { errors } = redactor;
    const named = this.#fields(fields);
    if (typeof message !== 'object' || message === null)
      return redactor.errors === errors ? named : withErrorDetails(named, redactor);
    const first = isError(message) || isSearched(message) ? this.#fields(message as LogFields) : {};
    const detailed = withErrorDetails(first, redactor);
    return withErrorDetails(detailed === first ? named : { ...detailed, ...named }, redactor);
  }
}
