import { encodeTimestamp } from './timestamp.js';
import type { AnyWireSchema } from './wire-schema.js';

/** The parts of JSON Schema 2020-12 that describe the values of the API. */
export interface JsonSchema {
  /** Name under which the document lists the schema in `components`. */
  readonly title?: string;
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly contentEncoding?: string;
  readonly pattern?: string;
  readonly enum?: readonly (string | number | null)[];
  readonly const?: string | number | boolean;
  readonly minimum?: number;
  readonly minLength?: number;
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly required?: readonly string[];
  readonly propertyNames?: { readonly pattern: string };
  readonly additionalProperties?: Shape | boolean;
  readonly items?: Shape;
  readonly anyOf?: readonly Shape[];
  readonly $ref?: string;
}

/** The JSON of a {@link AnyWireSchema | wire schema}. Converted lazily, when the document is built. */
export interface WireShape {
  readonly wire: AnyWireSchema;
  /** `full`: every field is present. `sparse`: zero values are omitted. `input`: any field may be omitted. */
  readonly form: 'full' | 'sparse' | 'input';
  /** Transforms the schema, for example to omit fields from a list stub. */
  readonly change?: (schema: ObjectSchema) => JsonSchema;
}

/** An object with its fields, as conversions from wire schemas return it. */
export interface ObjectSchema extends JsonSchema {
  readonly properties: Readonly<Record<string, Shape>>;
  readonly required: readonly string[];
}

/** The schema of a value in a request or reply. */
export type Shape = JsonSchema | WireShape;

/** A schema with the types of a value in memory and in JSON. They are only markers, so any schema is assignable to it. */
export interface JsonType<_Value, _Json = _Value> extends JsonSchema {
  /** Never set. It lets TypeScript infer both types from intersections and copies too. */
  readonly '~types'?: JsonType<_Value, _Json>;
}

/** Kept beside the schemas, so that these stay plain JSON. A value without an encoder is its own JSON. */
const encoders = new WeakMap<Shape, unknown>();

export const hasEncoder = (shape: Shape): boolean => encoders.has(shape);

/** The function that turns a value into the JSON that a schema describes. */
export const encoderOf = <Value = never, Json = unknown>(
  type: JsonType<Value, Json> | WireShape,
): ((value: Value) => Json) => (encoders.get(type) ?? ((value: Value) => value)) as (value: Value) => Json;

export function withEncoder<Value, Json>(schema: JsonSchema, encode: (value: Value) => Json): JsonType<Value, Json> {
  const type = { ...schema };
  encoders.set(type, encode);
  return type;
}

export const TEXT: JsonType<string> = { type: 'string' };
export const INTEGER: JsonType<number> = { type: 'integer' };
export const DECIMAL: JsonType<number> = { type: 'number' };
export const FLAG: JsonType<boolean> = { type: 'boolean' };
/** Unix milliseconds; RFC 3339 in JSON. */
export const TIME: JsonType<number, string> = withEncoder({ type: 'string', format: 'date-time' }, encodeTimestamp);
export const NANOSECONDS: JsonType<number> = { type: 'integer', format: 'int64', description: 'Nanoseconds.' };
export const UNIX_TIME: JsonType<number | bigint> = {
  type: 'integer',
  format: 'int64',
  description: 'Unix time in nanoseconds.',
};
export const ANYTHING: JsonType<unknown> = {};

export const oneOf = <Value extends string>(...values: readonly Value[]): JsonType<Value> => ({
  type: 'string',
  enum: values,
});

export function listOf<Value = never, Json = unknown>(
  items: JsonType<Value, Json> | WireShape,
): JsonType<readonly Value[], Json[]> {
  const schema = { type: 'array', items };
  if (!hasEncoder(items)) return schema;
  const encode = encoderOf(items);
  return withEncoder(schema, (values: readonly Value[]) => values.map((value) => encode(value)));
}

/** Objects whose keys are not known in advance. */
export function mapOf<Value = never, Json = unknown>(
  values: JsonType<Value, Json> | WireShape,
): JsonType<Readonly<Record<string, Value>>, Record<string, Json>> {
  const schema = { type: 'object', additionalProperties: values };
  if (!hasEncoder(values)) return schema;
  const encode = encoderOf(values);
  return withEncoder(schema, (map: Readonly<Record<string, Value>>) => mapValues(map, encode));
}

export function orNull<Value = never, Json = unknown>(
  shape: JsonType<Value, Json> | WireShape,
): JsonType<Value | null | undefined, Json | null> {
  const schema =
    'wire' in shape || shape.title !== undefined || typeof shape.type !== 'string' || shape.enum !== undefined
      ? { anyOf: [shape, { type: 'null' }] }
      : { ...shape, type: [shape.type, 'null'] };
  const encode = encoderOf(shape);
  return withEncoder(schema, (value?: Value | null) => (value === undefined || value === null ? null : encode(value)));
}

export const described = <Value = never, Json = unknown>(
  type: JsonType<Value, Json>,
  description: string,
): JsonType<Value, Json> => withEncoder({ ...type, description }, encoderOf(type));

/** Faster than `Object.fromEntries`. The copy comes first, so that `__proto__` is an ordinary key. */
export function mapValues<Value, Json>(
  values: Readonly<Record<string, Value>>,
  encode: (value: Value, key: string) => Json,
): Record<string, Json> {
  const json: Record<string, unknown> = { ...values };
  for (const key of Object.keys(values)) json[key] = encode(values[key] as Value, key);
  return json as Record<string, Json>;
}
