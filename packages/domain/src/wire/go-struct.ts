import {
  encodeJson,
  errorMessage,
  formatGoDuration,
  formatRfc3339,
  parseGoDuration,
  parseRfc3339,
  Secret,
  ZERO_TIME_NS,
} from '@steppe/values';
import { isBase64 } from './base64.js';
import { readBool, readIndex, readList, readString, readStringMap, WireFields, wireInvalid } from './wire-fields.js';
import type { AnyWireField, WireField, WireSchema, WireType } from './wire-schema.js';
import { wireSchema } from './wire-schema.js';

/** A field whose type also has its JSON name and value. */
export interface GoField<T, Name extends string, Json> extends WireField<T> {
  readonly name: Name;
  readonly encode: (value: T) => Json;
}

/** A wire schema that reports bad input with the messages of Go's JSON decoder, and has a typed encoder. */
export interface GoStruct<T, Json extends Record<string, unknown>> extends WireSchema<T> {
  /** @param path - name of the object in errors; default: that of the struct. @throws WIRE_INVALID */
  decode(value: unknown, path?: string): T;
  encode(value: T): Json;
}

type Fields = Readonly<Record<string, AnyWireField>>;
type ValueOf<F extends Fields> = { readonly [K in keyof F]: F[K]['absent'] };
type JsonOf<F extends Fields> = { -readonly [K in keyof F as F[K]['name']]: ReturnType<F[K]['encode']> };

/** Declares a {@link wireSchema} with Go's errors. Fields are validated in the order in which they are declared. */
export function goStruct<F extends Fields>(name: string, fields: F): GoStruct<ValueOf<F>, JsonOf<F>> {
  const entries = Object.entries<AnyWireField>(fields);
  const decode = (value: unknown, path = name): unknown => {
    const given = new WireFields(path, value);
    const result: Record<string, unknown> = {};
    for (const [key, field] of entries) {
      const raw = given.value(field.name);
      result[key] = raw === undefined ? field.absent : field.decode(raw, `${path}.${field.name}`);
    }
    return result;
  };
  return { ...wireSchema(name, fields), decode } as unknown as GoStruct<ValueOf<F>, JsonOf<F>>;
}

/** Returns an encoder that skips some fields, such as those that lists must not show. */
export function encoderWithout<T, Json extends Record<string, unknown>, Name extends keyof Json & string>(
  struct: GoStruct<T, Json>,
  ...omitted: readonly Name[]
): (value: T) => Omit<Json, Name> {
  // Sorted, which saves the JSON encoder from sorting each object.
  const names = new Set(
    Object.values(struct.fields)
      .map(({ name }) => name)
      .toSorted(),
  );
  for (const name of omitted) names.delete(name);
  return (value) => struct.encodeFields(value, names) as Omit<Json, Name>;
}

/** A type without a field name, as the items of lists have it. */
interface Codec<T, Json> {
  readonly type: WireType;
  readonly decode: (value: unknown, path: string) => T;
  readonly encode: (value: T) => Json;
}

function goField<T, Name extends string, Json>(name: Name, absent: T, codec: Codec<T, Json>): GoField<T, Name, Json> {
  const write = (value: T): string => encodeJson(codec.encode(value));
  return { ...codec, name, absent, write, isZero: (value) => write(value) === write(absent) };
}

const same = <T>(value: T): T => value;

export const goString = <Name extends string>(name: Name) =>
  goField<string, Name, string>(name, '', { type: { kind: 'text' }, decode: readString, encode: same });

export const goBool = <Name extends string>(name: Name) =>
  goField<boolean, Name, boolean>(name, false, { type: { kind: 'flag' }, decode: readBool, encode: same });

export const goIndex = <Name extends string>(name: Name) =>
  goField<number, Name, number>(name, 0, { type: { kind: 'integer' }, decode: readIndex, encode: same });

/** The encoder **reveals** the secret. */
export const goSecret = <Name extends string>(name: Name) =>
  goField<Secret, Name, string>(name, new Secret(''), {
    type: { kind: 'text' },
    decode: (value, path) => new Secret(readString(value, path)),
    encode: (secret) => secret.reveal(),
  });

/** Bytes, kept in base64; `null` in JSON if empty. @param options - `strict` rejects a string that is not base64 */
export const goBytes = <Name extends string>(name: Name, { strict = false } = {}) =>
  goField<string, Name, string | null>(name, '', {
    type: { kind: 'bytes' },
    decode: (value, path) => {
      const base64 = readString(value, path);
      if (strict && !isBase64(base64)) throw wireInvalid(`illegal base64 data in ${path}`, path);
      return base64;
    },
    encode: (base64) => (base64 === '' ? null : base64),
  });

/** Unix nanoseconds; RFC 3339 in JSON. Go's zero time if absent. */
export const goTime = <Name extends string>(name: Name) =>
  goField<bigint, Name, string>(name, ZERO_TIME_NS, {
    type: { kind: 'time' },
    decode: (value, path) => parsed(name, readString(value, path), parseRfc3339) ?? ZERO_TIME_NS,
    encode: formatTime,
  });

export const goOptionalTime = <Name extends string>(name: Name) =>
  goField<bigint | undefined, Name, string | null>(name, undefined, {
    type: { kind: 'time' },
    decode: (value, path) => parsed(name, readString(value, path), parseRfc3339),
    encode: (ns) => (ns === undefined ? null : formatTime(ns)),
  });

/** Nanoseconds; a string such as `8h0m0s` in JSON, or empty for 0. Input may also be a number of nanoseconds. */
export const goDuration = <Name extends string>(name: Name) =>
  goField<bigint, Name, string>(name, 0n, {
    type: { kind: 'duration' },
    decode: (value, path) => {
      if (typeof value !== 'number') return parsed(name, readString(value, path), parseGoDuration) ?? 0n;
      if (!Number.isSafeInteger(value)) throw wireInvalid(`${name}: ${value} is no number of nanoseconds`, name);
      return BigInt(value);
    },
    encode: (ns: bigint | number) => (ns === 0n ? '' : formatGoDuration(BigInt(ns))),
  });

/** Times and durations also accept a number: the OpenAPI builder encodes one to find their JSON type. */
const formatTime = (ns: bigint | number): string => formatRfc3339(BigInt(ns));

/** `undefined` for an empty string. @throws WIRE_INVALID with the message of `parse` */
function parsed(name: string, input: string, parse: (input: string) => bigint): bigint | undefined {
  try {
    return input === '' ? undefined : parse(input);
  } catch (error) {
    throw wireInvalid(errorMessage(error), name);
  }
}

/** A nested struct; `undefined` if absent. */
export const goObject = <T, Name extends string, Json extends Record<string, unknown>>(
  name: Name,
  struct: GoStruct<T, Json>,
) =>
  goField<T | undefined, Name, Json | null>(name, undefined, {
    type: { kind: 'object', schema: struct },
    decode: (value) => struct.decode(value),
    encode: (value) => (value === undefined ? null : struct.encode(value)),
  });

/** `null` in JSON if empty. */
export const goStrings = <Name extends string>(name: Name) =>
  goField<readonly string[], Name, readonly string[] | null>(name, Object.freeze([]), {
    type: { kind: 'list', of: { kind: 'text' } },
    decode: (value, path) => readList(value, path, readString),
    encode: (strings) => (strings.length === 0 ? null : strings),
  });

/** `null` in JSON if empty. */
export const goList = <T, Name extends string, Json>(name: Name, { type, decode, encode }: Codec<T, Json>) =>
  goField<readonly T[], Name, Json[] | null>(name, Object.freeze([]), {
    type: { kind: 'list', of: type },
    decode: (value, path) => readList(value, path, decode),
    encode: (items) => (items.length === 0 ? null : items.map((item) => encode(item))),
  });

/** `null` in JSON if empty. */
export const goStringMap = <Name extends string>(name: Name) =>
  goField<Readonly<Record<string, string>>, Name, Readonly<Record<string, string>> | null>(name, Object.freeze({}), {
    type: { kind: 'map', of: { kind: 'text' } },
    decode: readStringMap,
    encode: (map) => (Object.keys(map).length === 0 ? null : map),
  });
