import type { LogFields, Logger, RecordLevel } from '@steppe/runtime';
import { readMember, type Redactor } from '@steppe/values/log-values/internal';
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

/** The keys with which pino describes a record. It writes a field of the same name as a second member. */
const OWN_KEYS = new Set(['level', 'severity', 'time', 'name', 'pid', 'hostname', 'v', 'msg', 'message']);
const OWN_MEMBER = /(?<=[{,]")(?:level|severity|time|name|pid|hostname|v|msg|message)(?=":)/g;
/** Makes pino set `lastObj` of a destination to the fields of each call. */
const NEEDS_METADATA = Symbol.for('pino.metadata');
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
  const destination = {
    [NEEDS_METADATA]: true,
    lastObj: undefined as unknown,
    write: (line: string): void => {
      const given = destination.lastObj;
      destination.lastObj = undefined;
      const record = parsed(line);
      if (record === undefined) {
        logger.info(line.trimEnd());
        return;
      }
      const { own, others } = separate(line, record, given);
      const level = levelOf(own.get('level')) ?? levelNamed(own.get('severity'));
      if (level === undefined && own.has('level')) others['level'] ??= own.get('level');
      if (own.has('severity')) others['severity'] ??= own.get('severity');
      const fields = extraFields(others, redactor);
      // The serializers of pino have made it plain data, with its query.
      if ('req' in fields) fields['req'] = redactor.detail('req', fields['req']);
      const name = own.get('name');
      const named = typeof name === 'string' && name !== '' ? logger.named(name) : logger;
      const message = textValue(redactor.value(own.get('msg') ?? ''));
      const time = timeOf(own.get('time'));
      if (time !== undefined && takesTime(named)) named.logAt(time, level ?? 'info', message, fields);
      else named[level ?? 'info'](message, fields);
    },
  };
  return destination;
}

/**
 * Tells pino's own members from fields of the same names. Pino writes its own first, and the message last.
 * @param given - the fields of the call, if pino has passed them
 */
function separate(
  line: string,
  record: LogFields,
  given: unknown,
): { own: Map<string, unknown>; others: Record<string, unknown> } {
  const own = new Map<string, unknown>();
  const others = Object.fromEntries(Object.entries(record).filter(([key]) => !OWN_KEYS.has(key)));
  const members = ownMembers(line, record);
  const message = members.findLast(([key]) => key === 'msg' || key === 'message');
  for (const member of members) {
    const [key, value] = member;
    const isGiven = isObject(given) && Object.hasOwn(given, key) && value === record[key];
    // A child logger may replace the name.
    const isRepeated = own.has(key) && !(key === 'name' && given !== undefined);
    const isOnly = members.every((other) => other === member || other[0] !== key);
    const isField =
      isRepeated || (isGiven && (isOnly ? isSame(readMember(given, key), value) : key === 'name' && own.has(key)));
    if (member === message) own.set('msg', value);
    else if (isField || key === 'msg' || key === 'message') others[key] = value;
    else own.set(key, value);
  }
  return { own, others };
}

/** With `nestedKey`, the field of a call is not the member of that name. */
const isSame = (given: unknown, written: unknown): boolean => typeof given === 'object' || given === written;

/** The members with {@link OWN_KEYS} in the order of the line, also repeated ones, which `JSON.parse` would drop. */
function ownMembers(line: string, record: LogFields): readonly LogField[] {
  const keys = line.match(OWN_MEMBER) ?? [];
  if (new Set(keys).size === keys.length) return Object.entries(record).filter(([key]) => OWN_KEYS.has(key));
  const numbered = parsed(line.replace(OWN_MEMBER, (key, at: number) => `${key} ${at}`)) ?? {};
  return Object.entries(numbered).flatMap(([name, value]): LogField[] => {
    const [key = ''] = name.split(' ', 1);
    // The members of an object have been numbered too.
    return name in record || !OWN_KEYS.has(key) ? [] : [[key, typeof value === 'object' ? record[key] : value]];
  });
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
    Object.entries(record).flatMap(([key, value]) =>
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
