import { renderValue } from '../format/text-value.js';
import { copyData } from '../record/copy-data.js';
import { ListedRecord } from '../record/listed-record.js';
import type { LineFormat, LogRecord } from '../record/log-record.js';
import type { LineStyle, PublishedRecord } from './published-record.js';

/** The two line formats. */
export interface LineFormats {
  readonly text: LineFormat;
  readonly json: LineFormat;
}

/** Marks the built-in record sinks, which print each record within the log call and so need no copy of its objects. */
export const PRINTS_AT_ONCE: unique symbol = Symbol('prints at once');

/** A record with its cached lines: each format is rendered once, however many readers there are. */
export class FormattedRecord implements PublishedRecord {
  readonly sequence: number;
  readonly #formats: LineFormats;
  #listed: ListedRecord;
  /** Most records are rendered in one style only. */
  #firstSlot = -1;
  #firstLine = '';
  #lines: (string | undefined)[] | undefined;
  #bytes: (Uint8Array | undefined)[] | undefined;
  #record: LogRecord | undefined;
  #isDetached = false;

  constructor(sequence: number, record: LogRecord, formats: LineFormats) {
    this.sequence = sequence;
    this.#listed = ListedRecord.of(record);
    this.#formats = formats;
    if (record !== this.#listed) this.#record = record;
  }

  static listedOf(published: PublishedRecord): ListedRecord {
    return #listed in published ? published.#listed : ListedRecord.of(published.record);
  }

  get record(): LogRecord {
    return (this.#record ??= this.#listed.toPlain());
  }

  /** Makes the record independent of the caller's objects, for a sink that may read it after the log call. */
  detach(): this {
    const listed = this.#listed;
    if (this.#isDetached || !(listed.ofLogger.hasObjects || listed.values.some(isMutable))) return this;
    this.#isDetached = true;
    this.#record = listed.toPlain((value) => copyData(value));
    this.#listed = ListedRecord.of(listed.toPlain(renderValue));
    return this;
  }

  toJSON(): Pick<PublishedRecord, 'sequence' | 'record'> {
    return { sequence: this.sequence, record: this.record };
  }

  line(style: LineStyle): string {
    const slot = slotOf(style);
    if (slot === this.#firstSlot) return this.#firstLine;
    if (this.#firstSlot >= 0) return ((this.#lines ??= [])[slot] ??= this.#render(style));
    this.#firstLine = this.#render(style);
    this.#firstSlot = slot;
    return this.#firstLine;
  }

  bytes(style: LineStyle): Uint8Array {
    return ((this.#bytes ??= [])[slotOf(style)] ??= Buffer.from(this.line(style)));
  }

  #render({ json, location, numbered }: LineStyle): string {
    const options = numbered === true ? { location, sequence: this.sequence } : { location };
    return json ? this.#formats.json(this.#listed, options) : this.#formats.text(this.#listed, options);
  }
}

const isMutable = (value: unknown): boolean => typeof value === 'object' && value !== null;

const slotOf = ({ json, location, numbered }: LineStyle): number =>
  (location ? 1 : 0) + (json ? 2 : 0) + (numbered === true ? 4 : 0);
