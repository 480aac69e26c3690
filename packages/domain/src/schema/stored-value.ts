import { SteppeError } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import type { DomainErrorDetail } from '../errors/errors.js';
import type { Schema } from './schema-parts.js';

type Values = Record<string, unknown>;

/** The schemas that stored data can have. A pipe has the properties of its first schema. */
type Structure =
  | { readonly type: 'string' | 'picklist' | 'number' | 'boolean' | 'unknown' }
  | {
      readonly type: 'exact_optional' | 'optional' | 'nullable';
      readonly wrapped: Structure;
      readonly default: unknown;
    }
  | { readonly type: 'array'; readonly item: Structure }
  | { readonly type: 'record'; readonly value: Structure }
  | { readonly type: 'object'; readonly entries: Readonly<Record<string, Structure>> };

interface StoredOptions<T> {
  /** Name of the object in errors. */
  readonly name: string;
  /** Fields that every release has written, and that have no harmless default. */
  readonly required?: readonly (keyof T & string)[];
}

/**
 * Decodes an object that any release has stored as plain JSON. Checks the type of each field, gives those that an earlier
 * release did not write their default or zero value, and keeps those of a later one. Unlike `v.parse`, it applies neither
 * limits nor the options of a picklist, because another release may have had different ones.
 * @param value - fresh from `JSON.parse`; it is changed and returned
 * @throws FIELD_INVALID, without the value, which may be a secret
 */
export function decodeStored<T>(
  schema: Schema<T>,
  value: unknown,
  { name, required = [] }: StoredOptions<NoInfer<T>>,
): T {
  const values = objectAt(value, name);
  for (const key of required) if ((values[key] ?? undefined) === undefined) throw invalid(`${name}.${key}`, 'present');
  check(values, schema as Structure, name);
  return values as T;
}

function check(value: unknown, schema: Structure, path: string): void {
  switch (schema.type) {
    case 'string':
    case 'picklist':
      if (typeof value !== 'string') throw invalid(path, 'a string');
      return;
    case 'number':
    case 'boolean':
      if (typeof value !== schema.type) throw invalid(path, `a ${schema.type}`);
      return;
    case 'exact_optional':
    case 'optional':
    case 'nullable':
      check(value, schema.wrapped, path);
      return;
    case 'object':
      fill(objectAt(value, path), schema.entries, path);
      return;
    case 'array':
      if (!Array.isArray(value)) throw invalid(path, 'a list');
      for (const item of value) check(item, schema.item, `${path}[]`);
      return;
    case 'record':
      for (const item of Object.values(objectAt(value, path))) check(item, schema.value, `${path}[]`);
      return;
    case 'unknown':
      return;
    default:
      throw new TypeError(`the schema of ${path} is not supported for stored data`);
  }
}

function fill(values: Values, entries: Readonly<Record<string, Structure>>, path: string): void {
  for (const key in entries) {
    const schema = entries[key] as Structure;
    const given = values[key];
    if (given !== undefined && given !== null) {
      check(given, schema, `${path}.${key}`);
      continue;
    }
    const absent = 'default' in schema ? schema.default : ZERO_VALUES[schema.type];
    if (absent !== undefined) values[key] = absent;
    else if (given === null) Reflect.deleteProperty(values, key);
  }
}

const ZERO_VALUES: Partial<Record<Structure['type'], unknown>> = {
  string: '',
  picklist: '',
  number: 0,
  boolean: false,
  array: Object.freeze([]),
  record: Object.freeze({}),
};

function objectAt(value: unknown, path: string): Values {
  if (!isObject(value)) throw invalid(path, 'an object');
  return value;
}

const invalid = (path: string, expected: string): SteppeError<DomainErrorDetail> =>
  new SteppeError({ code: 'FIELD_INVALID', path }, `${path} must be ${expected}`);
