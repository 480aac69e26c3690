import { LOG_LEVELS, type RecordLevel } from '@steppe/runtime';
import { constants } from 'node:buffer';
import { RenderedValue } from '../format/rendered-value.js';
import { renderValue } from '../format/text-value.js';
import { CallSite } from '../record/call-site.js';
import type { ImpliedFields } from '../record/implied-fields.js';
import type { ListedRecord } from '../record/listed-record.js';
import { rankOf } from '../record/log-level.js';
import type { LogField, LogRecord } from '../record/log-record.js';
import type { StoredRecord } from './stored-record.js';

/** What stands for a value, in place of the length of a string. The text of most objects is their JSON, which is kept once. */
const [NONE, NUMBER, TRUE, FALSE, NULL, JSON_ONLY, OBJECT, LIST] = [-1, -2, -3, -4, -5, -6, -7, -8];
const MAX_RECORDS = 512;
const MAX_SIZE = 64 * 1024;
const MAX_REUSED_CELLS = 16 * 1024;
/** What a record and a field count besides their strings. */
const [RECORD_SIZE, FIELD_SIZE] = [52, 8];
/** The most cells that a record and a field take. */
const [RECORD_CELLS, FIELD_CELLS] = [6, 3];

/**
 * Consecutive records in memory. The strings of a full block are joined, which is far cheaper than to encode each record,
 * and releases the larger strings that logged ones were cut from.
 */
export class RecordBlock {
  length = 0;
  /** The number, time and size of each record. */
  readonly #index: Float64Array;
  /** The keys of each call, after those of its logger if that has changed. */
  readonly #keys: (readonly string[])[] = [];
  /**
   * For each record: level, name, message, line and file of the caller, whether the logger has changed, and all values. A
   * string is its length. A name or a message that the record before has too is {@link NONE}.
   */
  #cells: Float64Array;
  #count = 0;
  #texts: string[] = [];
  #size = 0;
  #name = '';
  #message = '';
  #ofLogger: ImpliedFields | undefined;
  /** What the values of that logger count. */
  #loggerSize = 0;
  #isLent = false;

  /** @param deleted - a block whose arrays this one may take, because new ones cost as much as filling them */
  constructor(deleted?: RecordBlock) {
    const isFree = deleted !== undefined && !deleted.#isLent && deleted.#cells.length <= MAX_REUSED_CELLS;
    this.#index = isFree ? deleted.#index : new Float64Array(3 * MAX_RECORDS);
    this.#cells = isFree ? deleted.#cells : new Float64Array(MAX_RECORDS);
  }

  get isFull(): boolean {
    return this.length >= MAX_RECORDS || this.#size >= MAX_SIZE;
  }

  sequenceAt(n: number): number {
    return this.#index[3 * n] ?? 0;
  }

  timeAt(n: number): number {
    return this.#index[3 * n + 1] ?? 0;
  }

  /** About the length of a record as text. */
  sizeAt(n: number): number {
    return this.#index[3 * n + 2] ?? 0;
  }

  /**
   * Keeps objects in their printed form, because they may change later.
   * @returns the size of the record; 0 if it was left out because it is larger than `maxSize`
   */
  add(sequence: number, record: ListedRecord, maxSize = Number.POSITIVE_INFINITY): number {
    const { level, time, name, message, ofLogger, list, values, callSite } = record;
    const caller = callSite?.position;
    const before = this.#size;
    const cells = this.#count;
    const texts = this.#texts.length;
    const keys = this.#keys.length;
    const lastName = this.#name;
    const lastMessage = this.#message;
    const fields = ofLogger.fields.length + values.length;
    this.#reserve(this.#count + RECORD_CELLS + FIELD_CELLS * fields);
    this.#size += RECORD_SIZE + FIELD_SIZE * fields + list.characters;
    this.#addCell(rankOf(level));
    this.#name = this.#addChanged(name, this.#name);
    this.#message = this.#addChanged(message, this.#message);
    this.#addCell(caller?.line ?? NONE);
    if (caller !== undefined) this.#addText(caller.file);
    this.#addCell(ofLogger === this.#ofLogger ? FALSE : TRUE);
    if (ofLogger === this.#ofLogger) this.#size += this.#loggerSize;
    else this.#addLogger(ofLogger);
    for (let n = 0; n < values.length; n += 1) this.#addValue(values[n]);
    if (this.#size - before > maxSize) {
      [this.#size, this.#count, this.#texts.length, this.#keys.length] = [before, cells, texts, keys];
      [this.#name, this.#message, this.#ofLogger] = [lastName, lastMessage, undefined];
      return 0;
    }
    this.#keys.push(list.keys);
    const at = 3 * this.length++;
    this.#index[at] = sequence;
    this.#index[at + 1] = time;
    this.#index[at + 2] = this.#size - before;
    if (this.isFull && this.#size <= constants.MAX_STRING_LENGTH)
      [this.#texts, this.#name, this.#message, this.#ofLogger] = [[this.#texts.join('')], '', '', undefined];
    return this.#size - before;
  }

  /** @returns a function that decodes the wanted records, also after the block has been deleted */
  lend(isWanted: (sequence: number) => boolean): () => StoredRecord[] {
    this.#isLent = true;
    return () => {
      const reader = new CellReader(this.#cells, this.#keys, this.#texts.join(''));
      const read = (n: number): StoredRecord => ({
        sequence: this.sequenceAt(n),
        record: reader.record(this.timeAt(n)),
      });
      return Array.from({ length: this.length }, (_, n) => read(n)).filter(({ sequence }) => isWanted(sequence));
    };
  }

  #reserve(count: number): void {
    if (count <= this.#cells.length) return;
    const cells = new Float64Array(Math.max(count, 2 * this.#cells.length));
    cells.set(this.#cells);
    this.#cells = cells;
  }

  #addLogger(ofLogger: ImpliedFields): void {
    const before = this.#size;
    for (const field of ofLogger.fields) this.#addValue(field[1]);
    this.#keys.push(ofLogger.own.keys);
    this.#ofLogger = ofLogger;
    this.#loggerSize = this.#size - before;
  }

  #addChanged(text: string, last: string): string {
    if (text !== last) this.#addText(text);
    else {
      this.#addCell(NONE);
      this.#size += text.length;
    }
    return text;
  }

  #addValue(value: unknown): void {
    if (typeof value === 'string') return this.#addText(value);
    const stored = renderValue(value);
    if (typeof stored === 'number') {
      this.#addCell(NUMBER);
      this.#addCell(stored);
    } else if (typeof stored !== 'object' || stored === null)
      this.#addCell(stored === null ? NULL : stored === true ? TRUE : FALSE);
    else {
      const kind = stored.isList ? LIST : stored.text === stored.json() ? JSON_ONLY : OBJECT;
      this.#addCell(kind);
      this.#addText(stored.text);
      if (kind !== JSON_ONLY) this.#addText(stored.json());
    }
  }

  #addText(text: string): void {
    this.#addCell(text.length);
    this.#texts.push(text);
    this.#size += text.length;
  }

  #addCell(cell: number): void {
    this.#cells[this.#count++] = cell;
  }
}

class CellReader {
  readonly #cells: Iterator<number, undefined>;
  readonly #keys: Iterator<readonly string[], undefined>;
  readonly #joined: string;
  #at = 0;
  #name = '';
  #message = '';
  #implied: readonly LogField[] = [];

  constructor(cells: Float64Array, keys: readonly (readonly string[])[], joined: string) {
    this.#keys = keys.values();
    this.#cells = cells.values();
    this.#joined = joined;
  }

  record(time: number): LogRecord {
    const level = LOG_LEVELS[this.#next()] as RecordLevel;
    const name = (this.#name = this.#changed() ?? this.#name);
    const message = (this.#message = this.#changed() ?? this.#message);
    const line = this.#next();
    const caller = line === NONE ? {} : { callSite: CallSite.at({ file: this.#text(), line }) };
    if (this.#next() === TRUE) this.#implied = this.#fields();
    return {
      level,
      time,
      name,
      message,
      ...caller,
      implied: this.#implied,
      fields: Object.fromEntries(this.#fields()),
    };
  }

  #fields(): readonly LogField[] {
    return (this.#keys.next().value ?? []).map((key) => [key, this.#value()]);
  }

  #changed(): string | undefined {
    const length = this.#next();
    return length === NONE ? undefined : this.#text(length);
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
    return this.#cells.next().value ?? NONE;
  }
}
