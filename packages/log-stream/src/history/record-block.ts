import { LOG_LEVELS, type RecordLevel } from '@steppe/runtime';
import { constants } from 'node:buffer';
import { RenderedValue } from '../format/rendered-value.js';
import { CallSite } from '../record/call-site.js';
import { rankOf } from '../record/log-level.js';
import type { LogField, LogRecord } from '../record/log-record.js';
import { storedValue, type StoredRecord } from './stored-record.js';

/** What follows a key, in place of the length of a string. The text of most objects is their JSON, which is kept once. */
const [END, NUMBER, TRUE, FALSE, NULL, JSON_ONLY, OBJECT, LIST] = [-1, -2, -3, -4, -5, -6, -7, -8];
const MAX_RECORDS = 128;
const MAX_SIZE = 64 * 1024;
/** What a record and a field count besides their strings. */
const [RECORD_SIZE, FIELD_SIZE] = [52, 8];

/**
 * Consecutive records in memory. The strings of a full block are joined, which is far cheaper than to encode each record,
 * and releases the larger strings that logged ones were cut from.
 */
export class RecordBlock {
  readonly sequences: number[] = [];
  readonly times: number[] = [];
  /** About the length of each record as text. */
  readonly sizes: number[] = [];
  /** For each record: level, name, message, line and file of the caller, and two lists of fields. A string is its length. */
  readonly #cells: number[] = [];
  #texts: string[] = [];
  #size = 0;

  get isFull(): boolean {
    return this.sizes.length >= MAX_RECORDS || this.#size >= MAX_SIZE;
  }

  /** Keeps objects in their printed form, because they may change later. @returns the size of the record */
  add(sequence: number, { level, time, name, message, implied, fields, callSite }: LogRecord): number {
    const caller = callSite?.position;
    const before = this.#size;
    this.#size += RECORD_SIZE;
    this.#cells.push(rankOf(level));
    this.#addText(name);
    this.#addText(message);
    this.#cells.push(caller?.line ?? END);
    if (caller !== undefined) this.#addText(caller.file);
    for (const field of implied) this.#addField(field[0], field[1]);
    this.#cells.push(END);
    for (const key in fields) this.#addField(key, fields[key]);
    this.#cells.push(END);
    this.sequences.push(sequence);
    this.times.push(time);
    this.sizes.push(this.#size - before);
    if (this.isFull && this.#size <= constants.MAX_STRING_LENGTH) this.#texts = [this.#texts.join('')];
    return this.#size - before;
  }

  read(): StoredRecord[] {
    const reader = new CellReader(this.#cells, this.#texts.join(''));
    return this.sequences.map((sequence, n) => ({ sequence, record: reader.record(this.times[n] ?? 0) }));
  }

  #addField(key: string, value: unknown): void {
    const stored = storedValue(value);
    this.#size += FIELD_SIZE;
    this.#addText(key);
    if (typeof stored === 'string') this.#addText(stored);
    else if (typeof stored === 'number') this.#cells.push(NUMBER, stored);
    else if (typeof stored === 'boolean') this.#cells.push(stored ? TRUE : FALSE);
    else if (stored === null) this.#cells.push(NULL);
    else {
      const kind = stored.l === 1 ? LIST : stored.t === stored.j ? JSON_ONLY : OBJECT;
      this.#cells.push(kind);
      this.#addText(stored.t);
      if (kind !== JSON_ONLY) this.#addText(stored.j ?? 'null');
    }
  }

  #addText(text: string): void {
    this.#cells.push(text.length);
    this.#texts.push(text);
    this.#size += text.length;
  }
}

class CellReader {
  readonly #cells: Iterator<number, undefined>;
  readonly #joined: string;
  #at = 0;

  constructor(cells: readonly number[], joined: string) {
    this.#cells = cells.values();
    this.#joined = joined;
  }

  record(time: number): LogRecord {
    const own = { level: LOG_LEVELS[this.#next()] as RecordLevel, time, name: this.#text(), message: this.#text() };
    const line = this.#next();
    const caller = line === END ? {} : { callSite: CallSite.at({ file: this.#text(), line }) };
    return { ...own, ...caller, implied: this.#fields(), fields: Object.fromEntries(this.#fields()) };
  }

  #fields(): LogField[] {
    const fields: LogField[] = [];
    for (let length = this.#next(); length !== END; length = this.#next())
      fields.push([this.#text(length), this.#value()]);
    return fields;
  }

  #value(): unknown {
    const kind = this.#next();
    if (kind >= 0) return this.#text(kind);
    if (kind === NUMBER) return this.#next();
    if (kind === NULL) return null;
    if (kind === TRUE || kind === FALSE) return kind === TRUE;
    const text = this.#text();
    return new RenderedValue(text, kind === LIST, kind === JSON_ONLY ? text : this.#text());
  }

  #text(length = this.#next()): string {
    return this.#joined.slice(this.#at, (this.#at += length));
  }

  #next(): number {
    return this.#cells.next().value ?? END;
  }
}
