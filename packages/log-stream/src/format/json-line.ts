import { readMember } from '@steppe/values/log-values/internal';
import type { LineFormat, LogRecord } from '../record/log-record.js';
import { quoteJson } from './json-string.js';
import { encodeJsonValue } from './json-value.js';
import { KeyLayouts } from './key-layouts.js';
import type { LocalTime } from './local-time.js';

const OPENINGS: Readonly<Record<LogRecord['level'], string>> = {
  trace: '{"@level":"trace","@message":',
  debug: '{"@level":"debug","@message":',
  info: '{"@level":"info","@message":',
  warn: '{"@level":"warn","@message":',
  error: '{"@level":"error","@message":',
};

/**
 * Formats a record as JSON, byte for byte like hclog: one object with all keys sorted by bytes, where the record's own keys
 * start with `@`. The last field with a name wins. Unlike in hclog, a field with the name of such a key is renamed.
 */
export function jsonFormat(time: LocalTime): LineFormat {
  const layouts = new KeyLayouts(',');
  const general = generalFormat(time);
  const head = createHead(time);
  // Nearly all keys begin with a letter, and so follow the record's own ones, which then need no sorting.
  return (record, options) => {
    if (options.location || options.sequence !== undefined) return general(record, options);
    const { implied, fields } = record;
    const keys: string[] = [];
    for (const field of implied) keys.push(field[0]);
    for (const key in fields) keys.push(key);
    const layout = layouts.get(keys);
    if (layout[0] !== undefined && (keys[layout[0].position] as string) < 'A') return general(record, options);
    let line = head(record);
    for (const { prefix, position } of layout) {
      const value = position < implied.length ? implied[position]?.[1] : readMember(fields, keys[position] as string);
      line += prefix + encodeJsonValue(value);
    }
    return `${line}}\n`;
  };
}

/** The keys of a record, of a gap, and of `steppe monitor -all`. Go's decoder ignores the case of keys. */
const OWN_KEY = /^@(?:level|message|module|timestamp|caller|seq|gap|agent)$/iu;

const shownKey = (key: string): string => (OWN_KEY.test(key) ? `field.${key}` : key);

/** Prints the record's own keys. The records of a busy logger share their millisecond, and often their message. */
function createHead(time: LocalTime): (record: LogRecord) => string {
  let [lastName, lastTime, tail] = ['', Number.NaN, ''];
  let [lastMessage, quoted] = ['', '""'];
  return (record) => {
    if (record.message !== lastMessage) {
      lastMessage = record.message;
      quoted = quoteJson(lastMessage);
    }
    if (record.time !== lastTime || record.name !== lastName) {
      lastName = record.name;
      lastTime = record.time;
      // Joined, because a concatenation would be copied piece by piece into every line.
      tail = [
        lastName === '' ? '' : `,"@module":${quoteJson(lastName)}`,
        ',"@timestamp":"',
        time.json(lastTime),
        '"',
      ].join('');
    }
    return OPENINGS[record.level] + quoted + tail;
  };
}

function generalFormat(time: LocalTime): LineFormat {
  const layouts = new KeyLayouts();
  return (record, { location, sequence }) => {
    const keys = ['@level', '@message', '@timestamp'];
    const values = [`"${record.level}"`, quoteJson(record.message), `"${time.json(record.time)}"`];
    const add = (key: string, value: unknown): void => {
      values.push(encodeJsonValue(value));
      keys.push(key);
    };
    if (record.name !== '') add('@module', record.name);
    const caller = location ? record.callSite?.position : undefined;
    if (caller !== undefined) add('@caller', `${caller.file}:${caller.line}`);
    for (const field of record.implied) add(shownKey(field[0]), field[1]);
    for (const key in record.fields) add(shownKey(key), readMember(record.fields, key));
    if (sequence !== undefined) add('@seq', sequence);
    let line = '';
    for (const { prefix, position } of layouts.get(keys)) line += `${prefix}${values[position]}`;
    return `${line}}\n`;
  };
}
