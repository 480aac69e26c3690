import type { RowCodec } from './table.js';

type Parts = Record<string, unknown>;

/** Interned strings per table. Enough for the ids and names of the nodes of a region. */
const MAX_INTERNED = 65_536;

/**
 * Saves memory in a large table of similar rows: a decoded row shares all equal parts with the one decoded before it.
 * @param interned - names of fields, at any depth, whose strings recur in rows that are far apart
 */
export function sharingCodec<Row extends object>(codec: RowCodec<Row>, interned: readonly string[]): RowCodec<Row> {
  const sharing = new PartSharing(interned);
  return {
    encode: (row) => codec.encode(row),
    decode: (text) => sharing.apply(codec.decode(text)),
    decodeChanges: (row, previous) =>
      sharing.apply(codec.decodeChanges?.(row, previous) ?? codec.decode(codec.encode(row))),
  };
}

class PartSharing {
  readonly #fields: ReadonlySet<string>;
  readonly #strings = new Map<string, string>();
  /** For each field, the newest value that had parts, because rows in different states fill different fields. */
  readonly #models: Parts = {};

  constructor(fields: readonly string[]) {
    this.#fields = new Set(fields);
  }

  /** Changes a row that is not frozen yet. */
  apply<Row extends object>(row: Row): Row {
    const parts = row as Parts;
    for (const key in parts) {
      const value = parts[key];
      // Frozen objects are defaults, or parts of the row's previous version.
      const isNew = typeof value === 'object' ? !Object.isFrozen(value) : typeof value === 'string' && value !== '';
      if (isNew) parts[key] = this.#models[key] = this.#shared(key, value, this.#models[key]);
    }
    return row;
  }

  /** Returns `model` if it equals `value`, and otherwise `value` with those of its parts replaced that are equal. */
  #shared(key: string, value: unknown, model: unknown): unknown {
    if (Object.is(value, model)) return model;
    if (typeof value === 'string') return this.#fields.has(key) ? this.#intern(value) : value;
    if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
    // Only a frozen model is known to be part of a valid row, and never to change.
    const usable = typeof model === 'object' && model !== null && Object.isFrozen(model) ? model : undefined;
    return Array.isArray(value) ? this.#sharedList(value, usable) : this.#sharedObject(value as Parts, usable as Parts);
  }

  #sharedList(list: unknown[], model: object | undefined): unknown {
    const items: readonly unknown[] = Array.isArray(model) ? model : [];
    let isEqual = items === model && items.length === list.length;
    for (let at = 0; at < list.length; at += 1) {
      list[at] = this.#shared('', list[at], items[at]);
      isEqual &&= Object.is(list[at], items[at]);
    }
    return isEqual ? model : list;
  }

  #sharedObject(object: Parts, model: Parts | undefined): unknown {
    let isEqual = model !== undefined;
    for (const key in object) {
      const modelPart = model !== undefined && Object.hasOwn(model, key) ? model[key] : undefined;
      const part = object[key];
      const shared = typeof part === 'number' ? part : (object[key] = this.#shared(key, part, modelPart));
      isEqual &&= Object.is(shared, modelPart);
    }
    return isEqual && hasSameShape(object, model as Parts) ? model : object;
  }

  #intern(text: string): string {
    const known = this.#strings.get(text);
    if (known !== undefined) return known;
    if (this.#strings.size >= MAX_INTERNED) this.#strings.clear();
    this.#strings.set(text, text);
    return text;
  }
}

/** Whether two objects have the same prototype, and the same keys in the same order. */
function hasSameShape(a: object, b: object): boolean {
  const [keys, others] = [Object.keys(a), Object.keys(b)];
  const hasSameKeys = keys.length === others.length && keys.every((key, at) => key === others[at]);
  return hasSameKeys && Object.getPrototypeOf(a) === Object.getPrototypeOf(b);
}
