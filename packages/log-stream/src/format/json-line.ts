import type { LineFormat } from '../record/log-record.js';
import { encodeJsonValue, quoteJson } from './json-value.js';
import { KeyLayouts } from './key-layouts.js';
import type { LocalTime } from './local-time.js';

/**
 * Formats a record as JSON, byte for byte like hclog: one object with all keys sorted by bytes, where the record's own keys
 * start with `@`. A field with the name of such a key replaces it, and the last field with a name wins.
 */
export function jsonFormat(time: LocalTime): LineFormat {
  const layouts = new KeyLayouts();
  return (record, { location, sequence }) => {
    const keys = ['@level', '@message', '@timestamp'];
    const values = [`"${record.level}"`, quoteJson(record.message), `"${time.json(record.time)}"`];
    const add = (key: string, value: unknown): void => {
      // No field may imitate the report of a gap.
      if (sequence !== undefined && key === '@gap') return;
      values.push(encodeJsonValue(value));
      keys.push(key);
    };
    if (record.name !== '') add('@module', record.name);
    const caller = location ? record.callSite?.position : undefined;
    if (caller !== undefined) add('@caller', `${caller.file}:${caller.line}`);
    const ownCount = keys.length;
    try {
      for (const [key, value] of record.implied) add(key, value);
      for (const key in record.fields) add(key, record.fields[key]);
    } catch {
      // Whatever the cause, including a `toJSON` that throws: a log call must not fail because of its values.
      keys.length = ownCount;
      values.length = ownCount;
      add('@warn', "logging contained values that don't serialize to json");
    }
    // It comes last, so that no field replaces it.
    if (sequence !== undefined) add('@seq', sequence);
    let line = '';
    for (const { prefix, position } of layouts.get(keys)) line += `${prefix}${values[position]}`;
    return `${line}}\n`;
  };
}
