import {
  encodeJson,
  errorMessage,
  formatGoDuration,
  formatRfc3339,
  parseGoDuration,
  parseRfc3339,
  Secret,
} from '@steppe/values';
import { ZERO_TIME_NS } from '@steppe/values/internal';
import { isBase64 } from '../wire/base64.js';
import {
  readBool,
  readIndex,
  readList,
  readString,
  readStringMap,
  WireFields,
  wireInvalid,
} from '../wire/wire-fields.js';
import { wireSchema, type AnyWireField, type TypedField, type WireSchema, type WireType } from '../wire/wire-schema.js';

export interface AclWireSchema<T, Json extends Record<string, unknown>> extends WireSchema<T> {
  /** @param path - name of the object in errors; default: that of the schema. @throws WIRE_INVALID */
  decode(value: unknown, path?: string): T;
  encode(value: T): Json;
}

type Fields = Readonly<Record<string, AnyWireField>>;
type ValueOf<F extends Fields> = { readonly [K in keyof F]: F[K]['absent'] };
type Markers<F> = F extends TypedField<infer _, infer Name, infer Json> ? { name: Name; json: Json } : never;
type JsonOf<F extends Fields> = { -readonly [K in keyof F as Markers<F[K]>['name']]: Markers<F[K]>['json'] };

/**
 * A {@link wireSchema} that reports bad input as Nomad's ACL endpoints do, with the messages of Go's JSON decoder. Fields
 * are validated in the order in which they are declared.
 */
export function aclWireSchema<F extends Fields>(name: string, fields: F): AclWireSchema<ValueOf<F>, JsonOf<F>> {
  const entries = Object.entries<AnyWireField>(fields);
  const decode = (value: unknown, path = name): unknown => {
    const given = new WireFields(path, value);
    const result: Record<string, unknown> = {};
    for (const [key, field] of entries) {
      const raw = given.value(field.name);
      result[key] = raw === undefined ? field.absent : decodeField(field, raw, `${path}.${field.name}`);
    }
    return result;
  };
  return { ...wireSchema(name, fields), decode } as unknown as AclWireSchema<ValueOf<F>, JsonOf<F>>;
}

/** Checks the type of a value before the field does, which would use other words and quote the value. */
function decodeField({ type, decode }: AnyWireField, value: unknown, path: string): unknown {
  switch (type.kind) {
    case 'flag':
      return readBool(value, path);
    case 'integer':
      return readIndex(value, path);
    case 'map':
      return readStringMap(value, path);
    case 'object':
      return decode(value, type.schema.name ?? path);
    case 'list': {
      const { of } = type;
      return readList(value, path, of.kind === 'object' ? (item): unknown => of.schema.decode(item, path) : readString);
    }
    case 'text':
      return decode(readString(value, path), path);
    default:
      return decode(value, path);
  }
}

/** Returns an encoder that skips some fields, such as those that lists must not show. */
export function encoderWithout<T, Json extends Record<string, unknown>, Name extends keyof Json & string>(
  schema: AclWireSchema<T, Json>,
  ...omitted: readonly Name[]
): (value: T) => Omit<Json, Name> {
  // Sorted, which saves the JSON encoder from sorting each object.
  const names = new Set(
    Object.values(schema.fields)
      .map(({ name }) => name)
      .toSorted(),
  );
  for (const name of omitted) names.delete(name);
  return (value) => schema.encodeFields(value, names) as Omit<Json, Name>;
}

interface Codec<T, Json> {
  readonly type: WireType;
  readonly decode: (value: unknown, path: string) => T;
  readonly encode: (value: T) => Json;
}

function customField<T, Name extends string, Json>(
  name: Name,
  absent: T,
  codec: Codec<T, Json>,
): TypedField<T, Name, Json> {
  const write = (value: T): string => encodeJson(codec.encode(value));
  return { ...codec, name, absent, write, isZero: (value) => write(value) === write(absent) };
}

/** The encoder **reveals** the secret. */
export const secret = <Name extends string>(name: Name) =>
  customField<Secret, Name, string>(name, new Secret(''), {
    type: { kind: 'text' },
    decode: (value, path) => new Secret(readString(value, path)),
    encode: (value) => value.reveal(),
  });

/** A hash, kept in base64; `null` in JSON if empty. @param options - `strict` rejects a string that is not base64 */
export const digest = <Name extends string>(name: Name, { strict = false } = {}) =>
  customField<string, Name, string | null>(name, '', {
    type: { kind: 'bytes' },
    decode: (value, path) => {
      const base64 = readString(value, path);
      if (strict && !isBase64(base64)) throw wireInvalid(`illegal base64 data in ${path}`, path);
      return base64;
    },
    encode: (base64) => (base64 === '' ? null : base64),
  });

/** Unix nanoseconds; RFC 3339 in JSON. Go's zero time if absent. */
export const timestampNs = <Name extends string>(name: Name) =>
  customField<bigint, Name, string>(name, ZERO_TIME_NS, {
    type: { kind: 'time' },
    decode: (value, path) => parsed(name, readString(value, path), parseRfc3339) ?? ZERO_TIME_NS,
    encode: formatTime,
  });

export const optionalTimestampNs = <Name extends string>(name: Name) =>
  customField<bigint | undefined, Name, string | null>(name, undefined, {
    type: { kind: 'time' },
    decode: (value, path) => parsed(name, readString(value, path), parseRfc3339),
    encode: (ns) => (ns === undefined ? null : formatTime(ns)),
  });

/** Nanoseconds; a string such as `8h0m0s` in JSON, or empty for 0. Input may also be a number of nanoseconds. */
export const durationNs = <Name extends string>(name: Name) =>
  customField<bigint, Name, string>(name, 0n, {
    type: { kind: 'duration' },
    decode: (value, path) => {
      if (typeof value !== 'number') return parsed(name, readString(value, path), parseGoDuration) ?? 0n;
      if (!Number.isSafeInteger(value))
        throw wireInvalid(`${name}: ${value} is not a whole number of nanoseconds`, name);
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
