import type { AnyWireSchema } from '@steppe/domain';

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

export const TEXT: JsonSchema = { type: 'string' };
export const INTEGER: JsonSchema = { type: 'integer' };
export const DECIMAL: JsonSchema = { type: 'number' };
export const FLAG: JsonSchema = { type: 'boolean' };
export const TIME: JsonSchema = { type: 'string', format: 'date-time' };
export const NANOSECONDS: JsonSchema = { type: 'integer', format: 'int64', description: 'Nanoseconds.' };
export const UNIX_TIME: JsonSchema = { type: 'integer', format: 'int64', description: 'Unix time in nanoseconds.' };
export const ANYTHING: JsonSchema = {};

export const listOf = (items: Shape): JsonSchema => ({ type: 'array', items });

/** Objects whose keys are not known in advance. */
export const mapOf = (values: Shape): JsonSchema => ({ type: 'object', additionalProperties: values });

export const oneOf = (...values: readonly string[]): JsonSchema => ({ type: 'string', enum: values });

export const orNull = (shape: Shape): JsonSchema =>
  'wire' in shape || shape.title !== undefined || typeof shape.type !== 'string' || shape.enum !== undefined
    ? { anyOf: [shape, { type: 'null' }] }
    : { ...shape, type: [shape.type, 'null'] };

/** An object. @param optional - fields that may be missing */
export const objectOf = (
  fields: Readonly<Record<string, Shape>>,
  optional: Readonly<Record<string, Shape>> = {},
): ObjectSchema => ({
  type: 'object',
  properties: { ...fields, ...optional },
  required: Object.keys(fields),
});

/** Names a schema, so that the document lists it once in `components`. */
export const named = <S extends JsonSchema>(title: string, schema: S): S => ({ title, ...schema });

/** What `encode` of a wire schema returns. */
export const written = (wire: AnyWireSchema, change?: WireShape['change']): WireShape => ({
  wire,
  form: 'full',
  ...(change === undefined ? {} : { change }),
});

/** What `encodeSparse` of a wire schema returns. */
export const writtenSparsely = (wire: AnyWireSchema, change?: WireShape['change']): WireShape => ({
  ...written(wire, change),
  form: 'sparse',
});

/** What `decode` of a wire schema accepts. */
export const accepted = (wire: AnyWireSchema, change?: WireShape['change']): WireShape => ({
  ...written(wire, change),
  form: 'input',
});

/** Names an object, and the fields that are always present or must be given. For {@link WireShape.change}. */
export const called =
  (title: string, ...required: readonly string[]) =>
  (schema: ObjectSchema): ObjectSchema => ({ ...schema, title, required });

/** Adds fields to an object, or replaces them. For {@link WireShape.change}. */
export const withFields =
  (title: string, fields: Readonly<Record<string, Shape>>, optional: Readonly<Record<string, Shape>> = {}) =>
  ({ properties, required, ...schema }: ObjectSchema): JsonSchema => ({
    ...schema,
    title,
    properties: { ...properties, ...fields, ...optional },
    required: [...new Set([...required.filter((name) => !Object.hasOwn(optional, name)), ...Object.keys(fields)])],
  });

/** Removes fields from an object. For {@link WireShape.change}. */
export const withoutFields =
  (title: string, ...names: readonly string[]) =>
  ({ properties, required, ...schema }: ObjectSchema): ObjectSchema => ({
    ...schema,
    title,
    properties: Object.fromEntries(Object.entries(properties).filter(([name]) => !names.includes(name))),
    required: required.filter((name) => !names.includes(name)),
  });
