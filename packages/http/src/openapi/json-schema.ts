import type { AnyWireSchema } from '@steppe/domain';
import type { JsonSchema, JsonType, ObjectSchema, Shape, WireShape } from '@steppe/domain/internal';

export {
  ANYTHING,
  DECIMAL,
  FLAG,
  INTEGER,
  NANOSECONDS,
  TEXT,
  TIME,
  UNIX_TIME,
  listOf,
  mapOf,
  oneOf,
  orNull,
} from '@steppe/domain/internal';
export type { JsonSchema, JsonType, ObjectSchema, Shape, WireShape } from '@steppe/domain/internal';

type Fields = Readonly<Record<string, Shape>>;

/** The type of the JSON that a shape describes; `unknown` for a wire schema or a handwritten one. */
type JsonOf<S> = S extends JsonType<never, infer Json> ? Json : unknown;

type ObjectOf<Required, Optional> = { [Name in keyof Required]: JsonOf<Required[Name]> } & {
  [Name in keyof Optional]?: JsonOf<Optional[Name]>;
};

// oxlint-disable-next-line typescript/no-generated-empty-object-type -- it is meant to have no keys
type NoFields = Record<never, Shape>;

/** An object. @param optional - fields that may be missing */
export const objectOf = <Required extends Fields, Optional extends Fields = NoFields>(
  fields: Required,
  optional?: Optional,
): ObjectSchema & JsonType<never, ObjectOf<Required, Optional>> => ({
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
