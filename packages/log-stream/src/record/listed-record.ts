import type { LogFields, RecordLevel } from '@steppe/runtime';
import { readMember } from '@steppe/values/log-values/internal';
import type { KeyList } from '../format/key-list.js';
import type { CallSite } from './call-site.js';
import { ImpliedFields, sortFields } from './implied-fields.js';
import type { LogField, LogRecord } from './log-record.js';

/**
 * A record with the fields of its call as a list. Copying and enumerating an object again for each output would take longer
 * than printing it. The members are only declared, because each would otherwise be set twice.
 */
export class ListedRecord implements LogRecord {
  declare readonly level: RecordLevel;
  declare readonly time: number;
  declare readonly name: string;
  declare readonly message: string;
  declare readonly ofLogger: ImpliedFields;
  declare readonly list: KeyList;
  declare readonly values: unknown[];
  declare callSite: CallSite | undefined;

  /** Runs each getter of the fields once. @throws if they cannot be enumerated */
  constructor(
    level: RecordLevel,
    time: number,
    name: string,
    message: string,
    ofLogger: ImpliedFields,
    fields: LogFields,
  ) {
    let list = ofLogger.start;
    const values: unknown[] = [];
    for (const key in fields) {
      values.push(readMember(fields, key));
      list = list.with(key);
    }
    this.level = level;
    this.time = time;
    this.name = name;
    this.message = message;
    this.ofLogger = ofLogger;
    this.list = list;
    this.values = values;
    this.callSite = undefined;
  }

  static of(record: LogRecord): ListedRecord {
    if (record instanceof ListedRecord) return record;
    const { level, time, name, message, implied, fields, callSite } = record;
    const listed = new ListedRecord(level, time, name, message, new ImpliedFields(sortFields(implied)), fields);
    listed.callSite = callSite;
    return listed;
  }

  get implied(): readonly LogField[] {
    return this.ofLogger.fields;
  }

  get fields(): LogFields {
    return Object.fromEntries(this.list.keys.map((key, n) => [key, this.values[n]]));
  }

  /** The record as plain data, which a sink can spread or serialize. @param convert - is applied to each value */
  toPlain(convert: (value: unknown) => unknown = (value) => value): LogRecord {
    const { level, time, name, message, callSite } = this;
    const implied = this.implied.map(([key, value]): LogField => [key, convert(value)]);
    const fields = Object.fromEntries(this.list.keys.map((key, n) => [key, convert(this.values[n])]));
    return { level, time, name, message, implied, fields, callSite };
  }
}
