import type { Steps } from '@steppe/runtime/internal';
import { encodeJson } from '@steppe/values';
import { CachedItem } from './cached-view.js';

/** An array whose items are built and encoded one by one. It can be read once. */
class LongArray {
  readonly items: Iterable<unknown>;

  constructor(items: Iterable<unknown>) {
    this.items = items;
  }
}

/** An array up to this length is encoded in one step. */
const MAX_SHORT = 64;

/** For a field of a list's item that can have any length. @returns `undefined` if there are no rows */
export function arrayField<Row>(rows: Iterable<Row>, view: (row: Row) => unknown): unknown {
  const rest = rows[Symbol.iterator]();
  const first: unknown[] = [];
  while (first.length <= MAX_SHORT) {
    const next = rest.next();
    if (next.done === true) return first.length === 0 ? undefined : first;
    first.push(view(next.value));
  }
  function* all(): Generator {
    yield* first;
    for (let next = rest.next(); next.done !== true; next = rest.next()) yield view(next.value);
  }
  return new LongArray(all());
}

/** Whether an item has to be encoded with {@link JsonWriter.longItem}. */
export function hasLongField(item: unknown): item is Readonly<Record<string, unknown>> {
  if (typeof item !== 'object' || item === null) return false;
  for (const name in item) if ((item as Record<string, unknown>)[name] instanceof LongArray) return true;
  return false;
}

/** Writes the parts of a JSON array, exactly as `encodeJson` writes the whole. */
export class JsonWriter {
  readonly #pretty: boolean;

  constructor({ pretty }: { readonly pretty: boolean }) {
    this.#pretty = pretty;
  }

  /** Text before an item. */
  before(position: number): string {
    return `${position === 0 ? '[' : ','}${this.#newline(1)}`;
  }

  /** Text after the last item. */
  end(length: number): string {
    return `${length === 0 ? '[' : this.#newline(0)}]${this.#pretty ? '\n' : ''}`;
  }

  /** @param depth - number of arrays and objects around the value */
  item(value: unknown, depth = 1): string {
    if (!this.#pretty) return value instanceof CachedItem ? value.encode() : encodeJson(value);
    let [wrapped, opening, closing] = [value, 0, '\n'.length];
    for (let level = 1; level <= depth; level += 1) {
      wrapped = [wrapped];
      opening += 1 + this.#newline(level).length;
      closing += this.#newline(level - 1).length + 1;
    }
    return encodeJson(wrapped, { pretty: true }).slice(opening, -closing);
  }

  *longItem(item: Readonly<Record<string, unknown>>): Steps<string> {
    let text = '';
    for (const name of Object.keys(item).toSorted()) {
      const field = item[name];
      if (field === undefined) continue;
      text += `${text === '' ? '{' : ','}${this.#newline(2)}${encodeJson(name)}:${this.#pretty ? ' ' : ''}`;
      text += field instanceof LongArray ? yield* this.#longArray(field) : this.item(field, 2);
    }
    return `${text}${this.#newline(1)}}`;
  }

  *#longArray({ items }: LongArray): Steps<string> {
    let text = '';
    for (const item of items) {
      text += `${text === '' ? '[' : ','}${this.#newline(3)}${this.item(item, 3)}`;
      yield;
    }
    return `${text}${this.#newline(2)}]`;
  }

  #newline(depth: number): string {
    return this.#pretty ? `\n${'    '.repeat(depth)}` : '';
  }
}
