import { encodeJsonValue } from '../format/json-value.js';
import { listOf, NO_KEYS, type KeyList } from '../format/key-list.js';
import type { LogField } from './log-record.js';

/** The fields of a logger, with what all its records would otherwise derive from them again. */
export class ImpliedFields {
  static readonly NONE: ImpliedFields = new ImpliedFields([]);
  readonly fields: readonly LogField[];
  /** Their keys, and the list that the keys of a call continue. */
  readonly own: KeyList = NO_KEYS;
  readonly start: KeyList;
  /** Whether a value can change, so that each record needs an instance of its own. */
  readonly hasObjects: boolean = false;
  #json = '';
  #offsets: number[] | undefined = undefined;

  /** @param fields - sorted by key, with one entry for each */
  constructor(fields: readonly LogField[]) {
    this.fields = fields;
    for (const field of fields) {
      this.own = this.own.with(field[0]);
      this.hasObjects ||= typeof field[1] === 'object' && field[1] !== null;
    }
    this.start = this.own.with(undefined);
  }

  /** The fields from one position up to another as JSON members, each after a comma. */
  json(from: number, to: number): string {
    const offsets = this.#offsets ?? this.#print();
    return to - from === this.fields.length ? this.#json : this.#json.slice(offsets[from], offsets[to]);
  }

  #print(): readonly number[] {
    const offsets = [0];
    for (const { position, prefixes } of this.own.members) {
      this.#json += prefixes.plain + encodeJsonValue(this.fields[position]?.[1]);
      offsets.push(this.#json.length);
    }
    return (this.#offsets = offsets);
  }
}

/** Sorts fields by the bytes of their keys. The last one with a key wins. */
export const sortFields = (fields: readonly LogField[]): readonly LogField[] =>
  fields.length < 2
    ? fields
    : listOf(fields.map(([key]) => key)).members.map(({ position }) => fields[position] as LogField);
