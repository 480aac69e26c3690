import { SteppeError } from '@steppe/values';
import type { DomainErrorDetail } from '../errors/errors.js';
import type { AnyWireSchema, WireSchema, WireType } from './wire-schema.js';

type Fields = Record<string, unknown>;

export interface StoredOptions<T> {
  /** Name of the object in errors. */
  readonly name: string;
  /** Fields that every release has written, and that have no harmless default. */
  readonly required?: readonly (keyof T & string)[];
}

/**
 * Decodes an object that was stored as plain JSON, with the field names and units of TypeScript. Checks the type of each
 * field, adds those that an earlier release did not write, and keeps those of a later one.
 * @param value - fresh from `JSON.parse`; it is changed and returned
 * @throws FIELD_INVALID, without the value, which may be a secret
 */
export function decodeStored<T>(schema: WireSchema<T>, value: unknown, { name, required = [] }: StoredOptions<T>): T {
  const fields = objectAt(value, name);
  for (const key of required) if ((fields[key] ?? undefined) === undefined) throw invalid(`${name}.${key}`, 'present');
  fill(schema, fields, name);
  return fields as T;
}

function fill(schema: AnyWireSchema, fields: Fields, path: string): void {
  for (const [key, { absent, type }] of Object.entries(schema.fields)) {
    const given = fields[key];
    if (given !== undefined && given !== null) check(given, type, `${path}.${key}`, absent);
    else if (absent !== undefined) fields[key] = absent;
    else if (given === null) Reflect.deleteProperty(fields, key);
  }
}

function check(value: unknown, type: WireType, path: string, absent?: unknown): void {
  switch (type.kind) {
    case 'any':
      return;
    case 'object':
      fill(type.schema, objectAt(value, path), path);
      return;
    case 'list':
      if (!Array.isArray(value)) throw invalid(path, 'a list');
      for (const item of value) check(item, type.of, `${path}[]`);
      return;
    case 'map':
      for (const item of Object.values(objectAt(value, path))) check(item, type.of, `${path}[]`);
      return;
    default: {
      // Some fields are text in the API and numbers here.
      const expected = absent === undefined ? SCALARS[type.kind] : typeof absent;
      if (typeof value !== expected) throw invalid(path, `a ${expected}`);
    }
  }
}

const SCALARS = {
  text: 'string',
  bytes: 'string',
  flag: 'boolean',
  integer: 'number',
  decimal: 'number',
  duration: 'number',
  time: 'number',
} as const;

function objectAt(value: unknown, path: string): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw invalid(path, 'an object');
  return value as Fields;
}

const invalid = (path: string, expected: string): SteppeError<DomainErrorDetail> =>
  new SteppeError({ code: 'FIELD_INVALID', path }, `${path} must be ${expected}`);
