import type { LogFields, Logger } from '@steppe/runtime';
import { isError, readMember, type Redactor } from '@steppe/values/log-values/internal';
import { isObject } from '@steppe/values/internal';
import { Writable } from 'node:stream';
import { textValue } from '../format/text-value.js';
import { HubLogger } from '../hub/hub-logger.js';
import { fullStack, withErrorDetails } from '../record/error-details.js';
import { consoleText } from './hub-console.js';
import { levelNamed } from './level-names.js';

/** Keys of every winston record that the hub sets itself. */
const OWN_KEYS = new Set(['level', 'message', 'timestamp', 'label']);
/** Winston keeps the original level name here, even if a format changes `level`. */
const LEVEL = Symbol.for('level');
/** The arguments after the message. */
const SPLAT = Symbol.for('splat');

/**
 * A winston transport (`createLogger({ transports: [new WinstonTransport(logger)] })`) that adds the log of an application
 * to the agent's. `label` becomes a logger below `logger`, the stack of an error with its causes `error.stack`, and all other
 * keys become fields. It has no level of its own; winston's applies.
 */
export class WinstonTransport extends Writable {
  readonly #logger: Logger;
  readonly #redactor: Redactor;

  constructor(logger: Logger) {
    super({ objectMode: true });
    this.#logger = logger;
    this.#redactor = HubLogger.redactorOf(logger);
    // Each winston logger that shares this transport adds listeners.
    this.setMaxListeners(0);
  }

  /** Called by winston when it does not write to the stream. */
  log(info: unknown, done: () => void): void {
    this.#take(info);
    done();
  }

  override _write(info: unknown, _encoding: BufferEncoding, done: () => void): void {
    this.log(info, done);
  }

  #take(info: unknown): void {
    if (typeof info !== 'object' || info === null) return;
    const record = info as Readonly<Record<string | symbol, unknown>>;
    const name = record[LEVEL] ?? record['level'];
    const level = levelNamed(name);
    const argument: unknown = [record[SPLAT]].flat()[0];
    const { message, label, displaced } = separate(record, argument);
    const logger = typeof label === 'string' && label !== '' ? this.#logger.named(label) : this.#logger;
    const fields = Object.fromEntries(
      Object.keys(record)
        .filter((key) => !OWN_KEYS.has(key))
        .map((key) => [key, readMember(record, key)]),
    );
    Object.assign(fields, displaced);
    redactCopy(fields, argument, this.#redactor);
    if (level === undefined && name !== undefined) fields['level'] = name;
    const error = findError(record);
    if (error !== undefined) {
      delete fields['stack'];
      if (fields['cause'] === (error as Error).cause) delete fields['cause'];
      fields['error.stack'] = fullStack(error, this.#redactor);
    }
    const text =
      typeof message === 'string' || isError(message) ? textValue(message) : consoleText([message], this.#redactor);
    logger[level ?? 'info'](text, withErrorDetails(fields, this.#redactor));
  }
}

/** Winston merges the fields of a call into the record, and appends one named `message` to the message. This undoes both. */
function separate(record: LogFields, argument: unknown): { message: unknown; label: unknown; displaced: LogFields } {
  let { message, label } = record;
  const displaced: Record<string, unknown> = {};
  if (!isObject(argument) || isError(argument)) return { message, label, displaced };
  for (const key of ['label', 'timestamp']) {
    if (record[key] !== undefined && record[key] === readMember(argument, key)) displaced[key] = record[key];
  }
  if ('label' in displaced) label = undefined;
  const appended = readMember(argument, 'message');
  // oxlint-disable-next-line steppe/error-code -- winston appends the argument's message to that of the call
  if (typeof message === 'string' && typeof appended === 'string' && message.endsWith(` ${appended}`)) {
    message = message.slice(0, -appended.length - 1);
    displaced['message'] = appended;
  }
  return { message, label, displaced };
}

/** Winston copies the members of an argument into the record, where those of a request would pass for plain data. */
function redactCopy(fields: Record<string, unknown>, argument: unknown, redactor: Redactor): void {
  if (typeof argument !== 'object' || argument === null || isError(argument)) return;
  const shown = redactor.fields(argument as LogFields);
  const copied = Object.keys(fields).filter(
    (key) => Object.hasOwn(argument, key) && fields[key] === readMember(argument, key),
  );
  const isSummary = copied.some((key) => !(key in shown));
  for (const key of copied) {
    if (isSummary) delete fields[key];
    else fields[key] = shown[key];
  }
  if (isSummary) Object.assign(fields, shown);
}

/** Winston passes an error as the record, as its message or as an argument; `format.errors` copies it into the record. */
function findError(record: Readonly<Record<string | symbol, unknown>>): unknown {
  const error = [record, record['message'], record[SPLAT]].flat().find(isError);
  return error ?? (typeof record['stack'] === 'string' ? record : undefined);
}
