import type { Logger, RecordLevel } from '@steppe/runtime';
import type { Redactor } from '@steppe/values/log-values/internal';
import { isObject } from '@steppe/values/internal';
import { textValue } from '../format/text-value.js';
import { HubLogger } from '../hub/hub-logger.js';
import { fullStack } from '../record/error-details.js';
import type { LogField } from '../record/log-record.js';
import { levelNamed } from './level-names.js';

/** A destination for pino: the second argument of `pino(options, destination)`. */
export interface PinoDestination {
  write(line: string): void;
}

/** Keys of every pino line that the hub sets itself. */
const OWN_KEYS = new Set(['level', 'time', 'msg', 'name', 'pid', 'hostname', 'v']);
const FIRST_LEVEL = /^\{"level":"?(\w+)[",}]/;
/** Later than the year 5000 as Unix seconds, and in 1973 as milliseconds. */
const MAX_SECONDS = 1e11;
/** Lowest pino level number for each record level. */
const LEVELS: readonly (readonly [from: number, level: RecordLevel])[] = [
  [50, 'error'],
  [40, 'warn'],
  [30, 'info'],
  [20, 'debug'],
];

/**
 * Creates a destination that adds the log of a pino application to the agent's. Pino levels are mapped (fatal becomes
 * error), `name` becomes a logger below `logger`, and all other keys become fields. `err` becomes `error` with its message,
 * `error.stack` with its causes, and a field such as `error.code` for each property. The logger of a hub keeps pino's time.
 * A line that is not a JSON object becomes an info record. Pino drops records below its own `level` first.
 */
export function pinoDestination(logger: Logger): PinoDestination {
  const redactor = HubLogger.redactorOf(logger);
  return {
    write: (line) => {
      const record = parsed(line);
      if (record === undefined) {
        logger.info(line.trimEnd());
        return;
      }
      const { name } = record;
      const messageKey = 'msg' in record ? 'msg' : 'message';
      // A field named `level` repeats the key, after pino's own.
      const own = FIRST_LEVEL.exec(line)?.[1] ?? record['level'];
      const level = levelOf(own) ?? levelNamed(record['severity']);
      const { [messageKey]: msg = '', ...others } = record;
      const fields = extraFields(others, redactor);
      // The serializers of pino have made it plain data, with its query.
      if ('req' in fields) fields['req'] = redactor.detail('req', fields['req']);
      if ('level' in record && (level === undefined || textValue(own) !== textValue(record['level'])))
        fields['level'] = record['level'];
      const named = typeof name === 'string' && name !== '' ? logger.named(name) : logger;
      const message = textValue(redactor.value(msg));
      const time = timeOf(record['time']);
      if (time !== undefined && takesTime(named)) named.logAt(time, level ?? 'info', message, fields);
      else named[level ?? 'info'](message, fields);
    },
  };
}

function parsed(line: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(line);
    return isObject(value) ? value : undefined;
  } catch {
    // Applications may write other text to their log.
    return undefined;
  }
}

/** Pino can be configured to write level names instead of numbers. */
function levelOf(level: unknown): RecordLevel | undefined {
  const number = typeof level === 'string' && /^\d+$/.test(level) ? Number(level) : level;
  if (typeof number !== 'number') return levelNamed(level);
  return LEVELS.find(([from]) => number >= from)?.[1] ?? 'trace';
}

const hasStack = (value: unknown): boolean => isObject(value) && typeof value['stack'] === 'string';

const extraFields = (record: Readonly<Record<string, unknown>>, redactor: Redactor): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(record)
      .filter(([key]) => !OWN_KEYS.has(key))
      .flatMap(([key, value]) =>
        key === 'err' || hasStack(value) ? errorFields(key === 'err' ? 'error' : key, value, redactor) : [[key, value]],
      ),
  );

/** Pino serializes errors as objects. */
function errorFields(name: string, error: unknown, redactor: Redactor): readonly LogField[] {
  if (!isObject(error) || !('message' in error)) return [[name, error]];
  const { message, type: _type, stack: _stack, cause: _cause, ...properties } = error;
  const stack = fullStack(error, redactor);
  const details = Object.entries(properties).map(
    ([key, value]): LogField => [`${name}.${key}`, redactor.detail(`${name}.${key}`, value)],
  );
  return [[name, message], ...details, ...(stack === message ? [] : [[`${name}.stack`, stack] as const])];
}

/** Pino writes Unix milliseconds, Unix seconds or ISO 8601. */
function timeOf(time: unknown): number | undefined {
  let ms = Number.NaN;
  if (typeof time === 'number') ms = time < MAX_SECONDS ? time * 1_000 : time;
  else if (typeof time === 'string' && /^\d{4}-\d\d-\d\dT/.test(time)) ms = Date.parse(time);
  return ms > 0 && ms < MAX_SECONDS * 1_000 ? ms : undefined;
}

/** Not `instanceof`, because the logger may come from another copy of this package. */
const takesTime = (logger: Logger): logger is Logger & Pick<HubLogger, 'logAt'> => 'logAt' in logger;
