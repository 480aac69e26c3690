import type { LineFormat, LogRecord } from '../record/log-record.js';
import { encodeJsonValue, quoteJson, sortBytewise } from './json-value.js';
import type { LocalTime } from './local-time.js';

/**
 * Formats a record as JSON, byte for byte like hclog: one object with all keys sorted by bytes, where the record's own keys
 * start with `@`. A field with the name of such a key replaces it, and the last field with a name wins.
 */
export function jsonFormat(time: LocalTime): LineFormat {
  return (record, { location, sequence }) => {
    const members = ownMembers(record, time, location);
    try {
      const all = new Map(members);
      for (const [key, value] of record.implied) all.set(key, encodeJsonValue(value));
      for (const key in record.fields) all.set(key, encodeJsonValue(record.fields[key]));
      return encodeMembers(addSequenceNumber(all, sequence));
    } catch {
      // Whatever the cause, including a `toJSON` that throws: a log call must not fail because of its values.
      members.set('@warn', '"logging contained values that don\'t serialize to json"');
      return encodeMembers(addSequenceNumber(members, sequence));
    }
  };
}

function ownMembers(record: LogRecord, time: LocalTime, location: boolean): Map<string, string> {
  const members = new Map([
    ['@level', `"${record.level}"`],
    ['@message', quoteJson(record.message)],
    ['@timestamp', `"${time.json(record.time)}"`],
  ]);
  if (record.name !== '') members.set('@module', quoteJson(record.name));
  const position = location ? record.callSite?.position : undefined;
  if (position !== undefined) members.set('@caller', quoteJson(`${position.file}:${position.line}`));
  return members;
}

/** Adds the sequence number last, so that no field can imitate it or the report of a gap. */
function addSequenceNumber(members: Map<string, string>, sequence: number | undefined): Map<string, string> {
  if (sequence === undefined) return members;
  members.delete('@gap');
  return members.set('@seq', `${sequence}`);
}

function encodeMembers(members: ReadonlyMap<string, string>): string {
  const body = sortBytewise([...members.keys()]).map((key) => `${quoteJson(key)}:${members.get(key)}`);
  return `{${body.join(',')}}\n`;
}
