import { encodeJson, msToNanoseconds, parseGoDuration, SteppeError } from '@steppe/values';
import { encodeNumber, quote, sortedKeys } from '@steppe/values/internal';
import type { DomainErrorDetail } from '../errors/errors.js';
import { isBase64 } from './base64.js';
import { indexForReading, indexForWriting, type ReadIndex, type WriteIndex } from './field-indexes.js';
import type { WrittenForm } from './job-file-form.js';
import { encodeTimestamp, GO_ZERO_TIME_MS } from './timestamp.js';

/** Type of a field, for anything derived from a schema, such as the job file form or API descriptions. */
export type WireType =
  | { readonly kind: 'text' | 'bytes' | 'integer' | 'decimal' | 'flag' | 'duration' | 'time' | 'any' }
  | { readonly kind: 'list' | 'map'; readonly of: WireType }
  | {
      readonly kind: 'object';
      readonly schema: AnyWireSchema;
      /** Whether zero values are omitted in JSON. */
      readonly sparse?: boolean;
    };

/** A field of an object: its name in JSON, and how its value is read, written and omitted. */
export interface WireField<T> {
  readonly name: string;
  readonly type: WireType;
  /** How the field is written in a job file, if that does not follow from its name and type. */
  readonly written?: WrittenForm;
  /** Value if the field is absent or `null`. */
  readonly absent: T;
  /** @throws FIELD_INVALID with `path` and the value */
  readonly decode: (value: unknown, path: string) => T;
  readonly encode: (value: T) => unknown;
  /** Writes the JSON text of what `encode` returns, without creating that object. */
  readonly write: (value: T) => string;
  /** Whether Go's `omitempty` would omit the value. */
  readonly isZero: (value: T) => boolean;
}

/** A field whose name and type in JSON can be inferred. They are only markers, so any field is assignable to it. */
export interface TypedField<T, _Name extends string, _Json> extends WireField<T> {}

// oxlint-disable-next-line typescript/no-explicit-any -- fields of any type make a schema
export type AnyWireField = WireField<any>;
// oxlint-disable-next-line typescript/no-explicit-any -- a schema of any object
export type AnyWireSchema = WireSchema<any>;
type AnyFields = Readonly<Record<string, AnyWireField>>;
type ValueOf<F> = F extends WireField<infer T> ? T : never;
type CanBeAbsent<F extends AnyFields> = {
  [K in keyof F]: undefined extends ValueOf<F[K]> ? K : never;
}[keyof F];
/** Fields that may be absent are optional when an object is created. */
type Values<F extends AnyFields> = Flat<
  { readonly [K in Exclude<keyof F, CanBeAbsent<F>>]: ValueOf<F[K]> } & {
    readonly [K in CanBeAbsent<F>]?: ValueOf<F[K]>;
  }
>;
type Flat<T> = { [K in keyof T]: T[K] };
/** The value of a field. Objects created before the field existed do not have it. */
const valueIn = (object: Readonly<Record<string, unknown>>, key: string, { absent }: AnyWireField): unknown => {
  const value = object[key];
  return value === undefined ? absent : value;
};

/** The JSON form of a kind of object. Its type, reader and writer are derived from one declaration. */
export interface WireSchema<T> {
  /** Name of the kind of object in API descriptions; absent for parts of another object. */
  readonly name?: string;
  /** The fields by their names in TypeScript. */
  readonly fields: AnyFields;
  /** Names in JSON of the fields that are always `null`. */
  readonly unsupported?: readonly string[];
  /**
   * Reads an object as Go does: keys match in any letter case, unknown keys are ignored, and `null` means absent.
   * @param path - name of the object in errors
   * @throws FIELD_INVALID
   */
  decode(value: unknown, path: string): T;
  /** Includes every field; empty lists and maps are `null`. */
  encode(value: T): Record<string, unknown>;
  /** Like {@link WireSchema.encode}, but includes only the fields with these names in JSON. */
  encodeFields(value: T, names: ReadonlySet<string>): Record<string, unknown>;
  /** Includes only fields that are not zero, as in the JSON of evaluations, allocations and plans. */
  encodeSparse(value: T): Record<string, unknown>;
  /** Returns the JSON text of {@link WireSchema.encode}, much faster than in two steps. */
  write(value: T): string;
  /** Returns the JSON text of {@link WireSchema.encodeSparse}. */
  writeSparse(value: T): string;
  /** An object with every field absent. */
  readonly empty: T;
}

/** The type that a schema describes. */
export type WireOf<S> = S extends WireSchema<infer T> ? T : never;

export interface WireSchemaOptions {
  /**
   * Fields that exist in Nomad but are not supported, with their names for errors. A value is rejected rather than
   * ignored; an absent, `null`, empty or false field is accepted, and written as `null`.
   */
  readonly unsupported?: Readonly<Record<string, string>>;
}

/** Declares the JSON form of a kind of object. @param name - see {@link WireSchema.name} */
export function wireSchema<F extends AnyFields>(
  name: string,
  fields: F,
  options?: WireSchemaOptions,
): WireSchema<Values<F>>;
/** Declares the JSON form of a part of another object. */
export function wireSchema<F extends AnyFields>(fields: F, options?: WireSchemaOptions): WireSchema<Values<F>>;
export function wireSchema<F extends AnyFields>(
  first: string | F,
  second?: F | WireSchemaOptions,
  options?: WireSchemaOptions,
): WireSchema<Values<F>> {
  if (typeof first !== 'string') return createSchema(first, second as WireSchemaOptions | undefined);
  return { name: first, ...createSchema(second as F, options) };
}

function createSchema<F extends AnyFields>(
  fields: F,
  { unsupported = {} }: WireSchemaOptions = {},
): WireSchema<Values<F>> {
  // Not frozen, because V8 copies frozen objects ten times slower.
  const template = Object.fromEntries(Object.entries(fields).map(([key, { absent }]) => [key, absent]));
  const empty = Object.freeze({ ...template }) as Values<F>;
  // Built on first use, because a process loads hundreds of schemas and uses few.
  let reading: ReadIndex<AnyWireField> | undefined;
  let writing: WriteIndex<AnyWireField> | undefined;
  const writers = (): WriteIndex<AnyWireField> => (writing ??= indexForWriting(fields, unsupported));
  return {
    fields,
    unsupported: Object.keys(unsupported),
    empty,
    decode: (value, path) => {
      if (typeof value !== 'object' || value === null || Array.isArray(value)) {
        throw fieldInvalid(path, 'an object', value);
      }
      const { byExactName, byName, refused } = (reading ??= indexForReading(fields, unsupported));
      const result: Record<string, unknown> = { ...template };
      // Several times faster than iterating over entries; there are only own properties.
      for (const name in value) {
        const given = (value as Readonly<Record<string, unknown>>)[name];
        if (given === null || given === undefined) continue;
        // JSON written by Steppe has the exact names.
        const found = byExactName.get(name) ?? byName.get(name.toLowerCase());
        if (found !== undefined) {
          result[found.key] = found.field.decode(given, `${path}.${found.field.name}`);
          continue;
        }
        const refusal = refused.get(name.toLowerCase());
        if (refusal !== undefined && !isNothing(given)) {
          throw unsupportedField(`${path}.${refusal.name}`, refusal.what);
        }
      }
      return result as Values<F>;
    },
    encode: (value) => {
      const result: Record<string, unknown> = {};
      for (const { name, key, field } of writers().sorted)
        result[name] = field === undefined ? null : field.encode(valueIn(value, key, field));
      return result;
    },
    encodeFields: (value, names) => {
      const result: Record<string, unknown> = {};
      for (const name of names) {
        const writer = writers().byName.get(name);
        if (writer === undefined) continue;
        const { key, field } = writer;
        result[name] = field === undefined ? null : field.encode(valueIn(value, key, field));
      }
      return result;
    },
    encodeSparse: (value) => {
      const result: Record<string, unknown> = {};
      for (const { name, key, field } of writers().sorted) {
        if (field !== undefined && !field.isZero(valueIn(value, key, field)))
          result[name] = field.encode(valueIn(value, key, field));
      }
      return result;
    },
    // Concatenation copies the text once, when it is used. Joining would copy it at every level.
    write: (value) => {
      let text = '';
      for (const { key, field, first, next } of writers().sorted) {
        text += (text === '' ? first : next) + (field === undefined ? 'null' : field.write(valueIn(value, key, field)));
      }
      return text === '' ? '{}' : `${text}}`;
    },
    writeSparse: (value) => {
      let text = '';
      for (const { key, field, first, next } of writers().sorted) {
        if (field === undefined) continue;
        const part = valueIn(value, key, field);
        if (!field.isZero(part)) text += (text === '' ? first : next) + field.write(part);
      }
      return text === '' ? '{}' : `${text}}`;
    },
  };
}

const isNothing = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  value === false ||
  value === 0 ||
  value === '' ||
  (typeof value === 'object' && Object.keys(value).length === 0);

const same = <T>(value: T): T => value;

export function text<Name extends string>(name: Name, absent = ''): TypedField<string, Name, string> {
  return {
    name,
    type: { kind: 'text' },
    absent,
    decode: (value, path) => {
      if (typeof value !== 'string') throw fieldInvalid(path, 'a string', value);
      return value;
    },
    encode: same,
    write: quote,
    isZero: (value) => value === '',
  };
}

/** Bytes, base64 in JSON; `undefined` if absent. Kept as base64 text, because nothing here reads the content. */
export function bytes(name: string): WireField<string | undefined> {
  return {
    ...optional(text(name)),
    type: { kind: 'bytes' },
    decode: (value, path) => {
      if (typeof value !== 'string' || !isBase64(value)) throw fieldInvalid(path, 'a text in base64', value);
      return value;
    },
  };
}

export function integer<Name extends string>(name: Name, absent = 0): TypedField<number, Name, number> {
  return {
    name,
    type: { kind: 'integer' },
    absent,
    decode: (value, path) => {
      if (!Number.isSafeInteger(value)) throw fieldInvalid(path, 'an integer', value);
      return value as number;
    },
    encode: same,
    write: encodeNumber,
    isZero: (value) => value === 0,
  };
}

export function decimal(name: string, absent = 0): WireField<number> {
  return {
    name,
    type: { kind: 'decimal' },
    absent,
    decode: (value, path) => {
      if (typeof value !== 'number') throw fieldInvalid(path, 'a number', value);
      return value;
    },
    encode: same,
    write: encodeNumber,
    isZero: (value) => value === 0,
  };
}

export function flag<Name extends string>(name: Name, absent = false): TypedField<boolean, Name, boolean> {
  return {
    name,
    type: { kind: 'flag' },
    absent,
    decode: (value, path) => {
      if (typeof value !== 'boolean') throw fieldInvalid(path, 'true or false', value);
      return value;
    },
    encode: same,
    write: (value) => (value ? 'true' : 'false'),
    isZero: (value) => !value,
  };
}

/** Milliseconds; nanoseconds in JSON, which may also be a text such as `30s`. */
export function duration(name: string, absentMs = 0): WireField<number> {
  return {
    name,
    type: { kind: 'duration' },
    absent: absentMs,
    decode: (value, path) => {
      if (typeof value === 'number' && Number.isInteger(value)) return value / 1_000_000;
      try {
        if (typeof value === 'string') return Number(parseGoDuration(value)) / 1_000_000;
      } catch {
        // Reported below, with the name of the field.
      }
      throw fieldInvalid(path, 'a duration in nanoseconds', value);
    },
    encode: (value) => Number(msToNanoseconds(value)),
    write: (value) => encodeNumber(Number(msToNanoseconds(value))),
    isZero: (value) => value === 0,
  };
}

/** Unix milliseconds; Unix nanoseconds in JSON. 0 means never. */
export function unixTime(name: string): WireField<number> {
  return {
    name,
    type: { kind: 'time' },
    absent: 0,
    decode: (value, path) => {
      if (typeof value !== 'number' || !Number.isInteger(value)) throw fieldInvalid(path, 'Unix nanoseconds', value);
      // Whole microseconds, also when writing, because numbers this large have no higher precision.
      return Math.round(value / 1_000) / 1_000;
    },
    encode: unixNanoseconds,
    write: (value) => `${unixNanoseconds(value)}`,
    isZero: (value) => value === 0,
  };
}

/** A time as jobs have it in JSON. */
export const unixNanoseconds = (ms: number): bigint => BigInt(Math.round(ms * 1_000)) * 1_000n;

/** Unix milliseconds; RFC 3339 in JSON. 0 means never, written as Go's zero time. */
export function timestamp(name: string): WireField<number> {
  return {
    name,
    type: { kind: 'time' },
    absent: 0,
    decode: (value, path) => {
      const parsed = typeof value === 'string' ? Date.parse(value) : Number.NaN;
      if (Number.isNaN(parsed)) throw fieldInvalid(path, 'a time as in RFC 3339', value);
      return parsed <= GO_ZERO_TIME_MS ? 0 : parsed;
    },
    encode: (value) => encodeTimestamp(value === 0 ? GO_ZERO_TIME_MS : value),
    write: (value) => quote(encodeTimestamp(value === 0 ? GO_ZERO_TIME_MS : value)),
    isZero: (value) => value === 0,
  };
}

export function optional<T>(field: WireField<T>): WireField<T | undefined> {
  return {
    name: field.name,
    type: field.type,
    ...(field.written === undefined ? {} : { written: field.written }),
    absent: undefined,
    decode: (value, path) => field.decode(value, path),
    encode: (value) => (value === undefined ? null : field.encode(value)),
    write: (value) => (value === undefined ? 'null' : field.write(value)),
    isZero: (value) => value === undefined,
  };
}

/** Writes the zero value of a field as `null`, meaning that it was not given. */
export function nullIfZero<T>(field: WireField<T>): WireField<T> {
  return {
    ...field,
    encode: (value) => (field.isZero(value) ? null : field.encode(value)),
    write: (value) => (field.isZero(value) ? 'null' : field.write(value)),
  };
}

interface Encoder<Json> {
  encode(value: never): Json;
}

/** An object with its own schema; `undefined` if absent. */
export function object<T, Name extends string = string, Json = unknown>(
  name: Name,
  schema: WireSchema<T> & Encoder<Json>,
  { sparse = false }: { readonly sparse?: boolean } = {},
): TypedField<T | undefined, Name, Json | null> {
  return {
    name,
    type: { kind: 'object', schema, ...(sparse ? { sparse } : {}) },
    absent: undefined,
    decode: (value, path) => schema.decode(value, path),
    encode: (value) => {
      if (value === undefined) return null;
      return sparse ? schema.encodeSparse(value) : schema.encode(value);
    },
    write: (value) => {
      if (value === undefined) return 'null';
      return sparse ? schema.writeSparse(value) : schema.write(value);
    },
    isZero: (value) => value === undefined,
  };
}

/** A list of objects; empty if absent. @param options - `sparse` omits zero values when writing */
export function list<T, Name extends string = string, Json = unknown>(
  name: Name,
  schema: WireSchema<T> & Encoder<Json>,
  { sparse = false }: { readonly sparse?: boolean } = {},
): TypedField<readonly T[], Name, Json[] | null> {
  const item = { ...schema, type: { kind: 'object', schema, ...(sparse ? { sparse } : {}) } } as const;
  if (!sparse) return listOf(name, item);
  return listOf(name, {
    ...item,
    encode: (value) => schema.encodeSparse(value),
    write: (value) => schema.writeSparse(value),
  });
}

export function textList<Name extends string>(
  name: Name,
): TypedField<readonly string[], Name, readonly string[] | null> {
  return listOf(name, text(''));
}

/** Codec for the items of lists and maps. */
type Item<T> = Pick<WireField<T>, 'type' | 'decode' | 'encode' | 'write'>;

export function listOf<T>(name: string, { type, decode, encode, write }: Item<T>): WireField<readonly T[]> {
  return {
    name,
    type: { kind: 'list', of: type },
    absent: Object.freeze([]),
    decode: (value, path) => {
      if (!Array.isArray(value)) throw fieldInvalid(path, 'a list', value);
      return value.map((item, index) => decode(item, `${path}[${index}]`));
    },
    encode: (value) => (value.length === 0 ? null : value.map(encode)),
    write: (value) => {
      let text = '';
      for (const item of value) text += (text === '' ? '[' : ',') + write(item);
      return text === '' ? 'null' : `${text}]`;
    },
    isZero: (value) => value.length === 0,
  };
}

/** Objects by name; empty if absent. */
export function map<T>(name: string, schema: WireSchema<T>): WireField<Readonly<Record<string, T>>> {
  return mapOf(name, { ...schema, type: { kind: 'object', schema } });
}

export function textMap<Name extends string>(
  name: Name,
): TypedField<Readonly<Record<string, string>>, Name, Readonly<Record<string, string>> | null> {
  return mapOf(name, text(''));
}

export function integerMap(name: string): WireField<Readonly<Record<string, number>>> {
  return mapOf(name, integer(''));
}

export function decimalMap(name: string): WireField<Readonly<Record<string, number>>> {
  return mapOf(name, decimal(''));
}

export function flagMap(name: string): WireField<Readonly<Record<string, boolean>>> {
  return mapOf(name, flag(''));
}

/** Values of any type by name, kept unchanged. */
export function anyMap(name: string): WireField<Readonly<Record<string, unknown>>> {
  return mapOf(name, { type: { kind: 'any' }, decode: same, encode: same, write: encodeJson });
}

export function mapOf<T>(
  name: string,
  { type, decode, encode, write }: Item<T>,
): WireField<Readonly<Record<string, T>>> {
  return {
    name,
    type: { kind: 'map', of: type },
    absent: Object.freeze({}),
    decode: (value, path) => {
      if (typeof value !== 'object' || value === null || Array.isArray(value)) {
        throw fieldInvalid(path, 'an object', value);
      }
      const given = value as Readonly<Record<string, unknown>>;
      const result = Object.create(NOTHING) as Record<string, T>;
      for (const key in given) result[key] = decode(given[key], `${path}.${key}`);
      return result;
    },
    encode: (value) => {
      const entries = Object.entries(value);
      return entries.length === 0 ? null : Object.fromEntries(entries.map(([key, item]) => [key, encode(item)]));
    },
    write: (value) => {
      let text = '';
      for (const key of sortedKeys(value)) text += `${text === '' ? '{' : ','}${quote(key)}:${write(value[key] as T)}`;
      return text === '' ? 'null' : `${text}}`;
    },
    isZero: (value) => Object.keys(value).length === 0,
  };
}

/**
 * Prototype of all maps. It inherits nothing, so a key such as `__proto__` is not special. Without any prototype, the
 * engine would store maps as hash tables, which take four times as long to fill and freeze.
 */
const NOTHING: object = Object.freeze(Object.create(null) as object);

const MAX_SHOWN = 60;

/** Creates the error for a value of the wrong type. @param expected - such as `an integer` */
export function fieldInvalid(path: string, expected: string, value: unknown): SteppeError<DomainErrorDetail> {
  const shown = JSON.stringify(value) ?? 'nothing';
  return new SteppeError(
    { code: 'FIELD_INVALID', path },
    `${path} must be ${expected}, got ${shown.length > MAX_SHOWN ? `${shown.slice(0, MAX_SHOWN)}…` : shown}`,
  );
}

function unsupportedField(path: string, what: string): SteppeError<DomainErrorDetail> {
  return new SteppeError({ code: 'FIELD_UNSUPPORTED', path }, `${path}: ${what} are not supported`);
}
