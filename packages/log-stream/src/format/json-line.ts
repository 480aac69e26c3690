import { ListedRecord } from '../record/listed-record.js';
import type { LineFormat, LineFormatOptions, LogRecord } from '../record/log-record.js';
import { escapeJson } from './json-string.js';
import { encodeJsonValue } from './json-value.js';
import { NO_KEYS, type Member } from './key-list.js';
import type { LocalTime } from './local-time.js';

const OPENINGS: Readonly<Record<LogRecord['level'], string>> = {
  trace: '{"@level":"trace","@message":"',
  debug: '{"@level":"debug","@message":"',
  info: '{"@level":"info","@message":"',
  warn: '{"@level":"warn","@message":"',
  error: '{"@level":"error","@message":"',
};

/** The keys of a record, of a gap, and of `steppe monitor -all`. Go's decoder ignores the case of keys. */
const OWN_KEY = /^@(?:level|message|module|timestamp|caller|seq|gap|agent)$/iu;
const LETTER_A = 0x41;

/**
 * Formats a record as JSON, byte for byte like hclog: one object with all keys sorted by bytes, where the record's own keys
 * start with `@`. The last field with a name wins. Unlike in hclog, a field with the name of such a key is renamed.
 */
export function jsonFormat(time: LocalTime): LineFormat {
  const head = createHead(time);
  return (given, options) => {
    const record = ListedRecord.of(given);
    const { members } = record.list;
    // Nearly all keys begin with a letter, and so follow the record's own ones, which then need no sorting.
    const isAfterHead = members.length === 0 || (members[0] as Member).prefixes.key.charCodeAt(0) >= LETTER_A;
    if (isAfterHead && !options.location && options.sequence === undefined)
      return completeLine(head(record), members, record);
    return sortedLine(record, options, time);
  };
}

/** @param head - the beginning of the line, which ends within a string */
function completeLine(head: string, members: readonly Member[], { ofLogger, values }: ListedRecord): string {
  const count = ofLogger.fields.length;
  let line = head;
  // The closing quote of a string is part of the next prefix, because each concatenation counts.
  let isInString = true;
  for (let n = 0; n < members.length; n += 1) {
    const { position, prefixes } = members[n] as Member;
    if (position < count) {
      let end = position + 1;
      for (; end < count && n + 1 < members.length && (members[n + 1] as Member).position === end; n += 1) end += 1;
      line += isInString ? `"${ofLogger.json(position, end)}` : ofLogger.json(position, end);
      isInString = false;
      continue;
    }
    const value = values[position - count];
    if (typeof value === 'string') line += (isInString ? prefixes.both : prefixes.opening) + escapeJson(value);
    else line += (isInString ? prefixes.closing : prefixes.plain) + encodeJsonValue(value);
    isInString = typeof value === 'string';
  }
  return line + (isInString ? '"}\n' : '}\n');
}

/** Prints the record's own keys. The records of a busy log share their millisecond, and often their logger. */
function createHead(time: LocalTime): (record: LogRecord) => string {
  let [lastName, lastTime, stamp, tail] = ['', Number.NaN, '', ''];
  return ({ level, message, name, time: unixMs }) => {
    if (unixMs !== lastTime || name !== lastName) {
      // Joined, because a concatenation would be copied piece by piece into every line.
      if (unixMs !== lastTime) stamp = ['","@timestamp":"', time.json(unixMs)].join('');
      tail = name === '' ? stamp : `","@module":"${escapeJson(name)}${stamp}`;
      lastName = name;
      lastTime = unixMs;
    }
    return OPENINGS[level] + escapeJson(message) + tail;
  };
}

function sortedLine(record: ListedRecord, { location, sequence }: LineFormatOptions, time: LocalTime): string {
  let list = NO_KEYS;
  const values: unknown[] = [];
  const add = (key: string, value: unknown): void => {
    list = list.with(key);
    values.push(value);
  };
  for (const [key, value] of record.implied) add(shownKey(key), value);
  record.list.keys.forEach((key, n) => add(shownKey(key), record.values[n]));
  add('@level', record.level);
  add('@message', record.message);
  add('@timestamp', time.json(record.time));
  if (record.name !== '') add('@module', record.name);
  const caller = location ? record.callSite?.position : undefined;
  if (caller !== undefined) add('@caller', `${caller.file}:${caller.line}`);
  if (sequence !== undefined) add('@seq', sequence);
  let line = '';
  for (const { prefixes, position } of list.members)
    line += (line === '' ? prefixes.first : prefixes.plain) + encodeJsonValue(values[position]);
  return `${line}}\n`;
}

const shownKey = (key: string): string => (OWN_KEY.test(key) ? `field.${key}` : key);
