import type { Notation } from '../../parts/editor/use-editor.js';

export type Items = Readonly<Record<string, string>>;

/** An item that a user writes. */
export interface Row {
  /** Stays the same while the key changes. */
  readonly id: number;
  readonly key: string;
  readonly value: string;
}

let lastId = 0;
export const newRow = (key = '', value = ''): Row => ({ id: ++lastId, key, value });

export const rowsOf = (items: Items): readonly Row[] => Object.entries(items).map(([key, value]) => newRow(key, value));

/** Items as a user writes them: in fields, or as JSON. */
export type Written = { readonly rows: readonly Row[] } | { readonly json: string };

/** The items that a user has written. @throws an `Error` with a message for users if they cannot be stored */
export const itemsOf = (written: Written): Items =>
  'json' in written ? itemsIn(written.json) : itemsOfRows(written.rows);

/** Rows without any text do not count. */
function itemsOfRows(rows: readonly Row[]): Items {
  const items = new Map<string, string>();
  for (const { key, value } of rows) {
    if (key === '' && value === '') continue;
    if (key === '') throw new Error('An item has no key.');
    if (items.has(key)) throw new Error(`Two items have the key "${key}".`);
    items.set(key, value);
  }
  return Object.fromEntries(items);
}

/** @throws an `Error` for anything but an object of strings */
function itemsIn(text: string): Items {
  let value: unknown;
  try {
    value = text.trim() === '' ? {} : JSON.parse(text);
  } catch (error) {
    throw new Error(`Invalid JSON: ${(error as Error).message}`, { cause: error });
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new Error('Items must be an object, such as {"user": "ann", "password": "open sesame"}');
  }
  const wrong = Object.entries(value).find(([, each]) => typeof each !== 'string');
  if (wrong !== undefined) throw new Error(`The value of "${wrong[0]}" must be a quoted string.`);
  return value as Items;
}

export const jsonOf = (items: Items): string => JSON.stringify(items, undefined, 2);

/** Lets an editor compare what a user has written with the stored items. */
export const ITEMS_NOTATION: Notation<Written> = {
  entriesOf: (written) => {
    try {
      return itemsOf(written);
    } catch {
      return undefined;
    }
  },
  valuesOf: (items) => ({ rows: rowsOf(items as Items) }),
};
