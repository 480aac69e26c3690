import { SteppeError } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import type { DomainErrorDetail } from '../errors/errors.js';

/** Maximum number of items in a list of a request body. Longer lists are rejected before they are read. */
const MAX_ITEMS = 10_000;

/**
 * Reads the fields of a JSON object as Go does: names match in any letter case, unknown fields are ignored, `null`
 * counts as omitted, and a value of the wrong type is an error that names the field.
 */
export class WireFields {
  readonly #fields: ReadonlyMap<string, unknown>;
  readonly #type: string;

  /**
   * @param type - type of the object, for error texts
   * @param value - an object, or a map whose names are already in lower case
   * @throws WIRE_INVALID
   */
  constructor(type: string, value: unknown) {
    this.#type = type;
    if (value instanceof Map) this.#fields = value as ReadonlyMap<string, unknown>;
    else if (isObject(value)) {
      this.#fields = new Map(Object.entries(value).map(([name, field]) => [name.toLowerCase(), field]));
    } else throw wireInvalid(`json: cannot unmarshal ${kindOf(value)} into Go value of type ${type}`, type);
  }

  text(name: string): string {
    return readString(this.value(name) ?? '', this.#path(name));
  }

  flag(name: string): boolean {
    return readBool(this.value(name) ?? false, this.#path(name));
  }

  /** A non-negative integer, such as a table index. */
  index(name: string): number {
    return readIndex(this.value(name) ?? 0, this.#path(name));
  }

  list<T>(name: string, decode: (item: unknown, place: string) => T): readonly T[] {
    return readList(this.value(name) ?? [], this.#path(name), decode);
  }

  texts(name: string): readonly string[] {
    return this.list(name, readString);
  }

  /** The raw value; `undefined` if it is missing or `null`. */
  value(name: string): unknown {
    return this.#fields.get(name.toLowerCase()) ?? undefined;
  }

  #path(name: string): string {
    return `${this.#type}.${name}`;
  }
}

export function readString(value: unknown, path: string): string {
  if (typeof value !== 'string') throw typeMismatch(path, value, 'string');
  return value;
}

export function readBool(value: unknown, path: string): boolean {
  if (typeof value !== 'boolean') throw typeMismatch(path, value, 'bool');
  return value;
}

export function readIndex(value: unknown, path: string): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0) throw typeMismatch(path, value, 'uint64');
  return value;
}

export function readList<T>(value: unknown, path: string, decode: (item: unknown, path: string) => T): readonly T[] {
  if (!Array.isArray(value)) throw typeMismatch(path, value, 'list');
  if (value.length > MAX_ITEMS) throw wireInvalid(`${path}: more than ${MAX_ITEMS} items`, path);
  return value.map((item) => decode(item, path));
}

export function readStringMap(value: unknown, path: string): Readonly<Record<string, string>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw typeMismatch(path, value, 'map');
  const entries = Object.entries(value);
  if (entries.length > MAX_ITEMS) throw wireInvalid(`${path}: more than ${MAX_ITEMS} items`, path);
  return Object.fromEntries(entries.map(([key, item]) => [key, readString(item, path)]));
}

const typeMismatch = (path: string, value: unknown, expected: string): SteppeError<DomainErrorDetail> =>
  wireInvalid(`json: cannot unmarshal ${kindOf(value)} into Go struct field ${path} of type ${expected}`, path);

export const wireInvalid = (message: string, field: string): SteppeError<DomainErrorDetail> =>
  new SteppeError({ code: 'WIRE_INVALID', field }, message);

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}
