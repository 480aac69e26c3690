import type { WireField, WireSchema } from '@steppe/domain';

type Fields = Record<string, unknown>;

/** A part of a row as JSON. */
interface EncodedPart {
  readonly text: string;
  /** Returns what the schema decodes from `text`. @throws FIELD_INVALID */
  readonly read: () => unknown;
}

/** The JSON of an object. */
export interface EncodedObject extends EncodedPart {
  /** @param known - returns a field that has been decoded before, if there is one */
  readonly read: (known?: (key: string) => unknown) => unknown;
}

/** Returns the same object as the last time if the JSON is the same. */
type Encoder = (value: unknown) => EncodedPart;

interface ObjectOptions {
  /** Whether to omit zero values even of fields that have another default. */
  readonly sparse?: boolean;
  /** Names of the fields that are always written. */
  readonly required?: readonly string[];
}

/** A field of an object, with what it was in the last one. */
interface Slot {
  readonly key: string;
  readonly field: WireField<unknown>;
  readonly omitsZero: boolean;
  /** Created on first use, because most blocks of a job never occur. */
  encode: Encoder | undefined;
  /** The last value, or {@link MUTABLE}. */
  value: unknown;
  /** `undefined` if the field was omitted. */
  part: EncodedPart | undefined;
}

/** Stands for an object, whose identity does not prove that its content is the same. */
const MUTABLE = Symbol('mutable');

/**
 * Encodes objects without their zero values, at every depth. Consecutive rows of a table are mostly equal, so a part that
 * equals the last one in its place is neither written nor decoded again, and the rows share it. Only the top level of
 * what `read` returns belongs to the caller.
 * @param path - name of the object in errors
 */
export function rowEncoder(
  schema: WireSchema<unknown>,
  path: string,
  { sparse = false, required = [] }: ObjectOptions,
): (value: unknown) => EncodedObject {
  const template: Fields = { ...(schema.empty as object) };
  const slots = Object.entries(schema.fields)
    .map(([key, field]): Slot => {
      const omitsZero = !required.includes(field.name) && (sparse || field.isZero(field.absent));
      return { key, field, omitsZero, encode: undefined, value: MUTABLE, part: undefined };
    })
    .sort((a, b) => (a.field.name < b.field.name ? -1 : 1));
  let last: EncodedObject | undefined;
  return (object) => {
    // An iterator would take most of the time until V8 has optimized this loop.
    for (let at = 0; at < slots.length; at += 1) {
      const slot = slots[at] as Slot;
      const value = (object as Fields)[slot.key];
      if (value !== slot.value && updateSlot(slot, value, path)) last = undefined;
    }
    return (last ??= joinFields(template, slots));
  };
}

/** @returns whether the JSON of the field has changed */
function updateSlot(slot: Slot, given: unknown, path: string): boolean {
  const { field, part: before } = slot;
  const value = given === undefined ? field.absent : given;
  const isOmitted = slot.omitsZero && field.isZero(value);
  slot.part = isOmitted ? undefined : (slot.encode ??= fieldEncoder(field, `${path}.${field.name}`))(value);
  slot.value = typeof given === 'object' && given !== field.absent ? MUTABLE : given;
  return slot.part !== before;
}

function joinFields(template: Fields, slots: readonly Slot[]): EncodedObject {
  const keys: string[] = [];
  const parts: EncodedPart[] = [];
  let text = '';
  for (let at = 0; at < slots.length; at += 1) {
    const { key, part } = slots[at] as Slot;
    if (part === undefined) continue;
    text = text === '' ? part.text : `${text},${part.text}`;
    keys.push(key);
    parts.push(part);
  }
  const read = (known?: (key: string) => unknown): Fields => {
    const object = { ...template };
    for (let at = 0; at < keys.length; at += 1) {
      const key = keys[at] as string;
      object[key] = known?.(key) ?? (parts[at] as EncodedPart).read();
    }
    return object;
  };
  return { text: `{${text}}`, read };
}

/** Its text includes the name of the field. */
function fieldEncoder(field: WireField<unknown>, path: string): Encoder {
  const label = `${JSON.stringify(field.name)}:`;
  const encodeWhole = wholeEncoder(field, path);
  const encodeParts = partsEncoder(field, path) ?? encodeWhole;
  return reusing(
    (value) => (field.isZero(value) ? encodeWhole(value) : encodeParts(value)),
    ({ text, read }) => ({ text: label + text, read: once(read) }),
  );
}

const wholeEncoder = ({ write, decode, absent }: WireField<unknown>, path: string): Encoder =>
  reusing(write, (text) => ({ text, read: () => (text === 'null' ? absent : decode(JSON.parse(text), path)) }));

/** `undefined` unless the field is an object or a list of objects. */
function partsEncoder({ type }: WireField<unknown>, path: string): Encoder | undefined {
  if (type.kind === 'object') return rowEncoder(type.schema, path, type);
  if (type.kind !== 'list' || type.of.kind !== 'object') return undefined;
  const encodeItem = rowEncoder(type.of.schema, `${path}[]`, type.of);
  let last: readonly EncodedPart[] = [];
  return reusing(
    (list) => {
      const items = (list as readonly unknown[]).map(encodeItem);
      if (items.length !== last.length || items.some((item, at) => item !== last[at])) last = items;
      return last;
    },
    (items) => ({ text: `[${items.map(({ text }) => text).join(',')}]`, read: () => items.map(({ read }) => read()) }),
  );
}

/** Calls `finish` only if the result of `begin` differs from the last one. */
function reusing<T>(begin: (value: unknown) => T, finish: (begun: T) => EncodedPart): Encoder {
  let last: T | undefined;
  let part: EncodedPart | undefined;
  return (value) => {
    const begun = begin(value);
    if (part === undefined || begun !== last) part = finish(begun);
    last = begun;
    return part;
  };
}

function once(read: () => unknown): () => unknown {
  let value: unknown;
  return () => (value ??= read());
}
