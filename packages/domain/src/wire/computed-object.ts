import { compareBytes } from '@steppe/values';
import { encoderOf, hasEncoder, orNull, withEncoder, type JsonSchema, type JsonType } from './json-schema.js';

export interface ComputedField<Source, Json> {
  readonly schema: JsonSchema;
  readonly encode: (source: Source) => Json;
  readonly isOptional?: boolean;
}

type JsonOf<Fields extends Readonly<Record<string, ComputedField<never, unknown>>>> = {
  -readonly [Name in keyof Fields]: ReturnType<Fields[Name]['encode']>;
};

/**
 * Declares an object that replies compute from a value and that is never decoded, by its JSON field names. JSON that
 * mirrors a value field by field is a `wireSchema` instead. It takes two calls, so that `Source` is given and the fields
 * are inferred.
 * @param title - its name in the API description; none for a part of another object
 */
export const computed =
  <Source>(title?: string) =>
  <Fields extends Readonly<Record<string, ComputedField<Source, unknown>>>>(
    fields: Fields,
  ): JsonType<Source, JsonOf<Fields>> => {
    // Sorted, which saves the JSON encoder from sorting each object.
    const sorted = Object.entries<ComputedField<Source, unknown>>(fields)
      .map(([name, { schema, encode, isOptional = false }]) => ({ name, schema, encode, isOptional }))
      .toSorted((a, b) => compareBytes(a.name, b.name));
    const always = sorted.filter(({ isOptional }) => !isOptional);
    const optional = sorted.filter(({ isOptional }) => isOptional);
    const schema: JsonSchema = {
      ...(title !== undefined && { title }),
      type: 'object',
      properties: Object.fromEntries(sorted.map((each) => [each.name, each.schema])),
      required: always.map(({ name }) => name),
    };
    // V8 turns an object into a hash table if many computed keys are added to it, but not if they are overwritten.
    const template = Object.fromEntries(always.map(({ name }) => [name, null]));
    return withEncoder(schema, (source: Source) => {
      const json: Record<string, unknown> = { ...template };
      for (const { name, encode } of always) json[name] = encode(source);
      for (const { name, encode } of optional) {
        const value = encode(source);
        if (value !== undefined) json[name] = value;
      }
      return json as JsonOf<Fields>;
    });
  };

/** Declares fields that several objects share. */
export const sharedFields =
  <Source>() =>
  <Fields extends Readonly<Record<string, ComputedField<Source, unknown>>>>(fields: Fields): Fields =>
    fields;

/** A field with the value that `select` takes from the source. */
export function field<Source, Value = never, Json = unknown>(
  schema: JsonType<Value, Json>,
  select: (source: Source) => NoInfer<Value>,
): ComputedField<Source, Json> {
  // Most values are their own JSON, and need only one call.
  if (!hasEncoder(schema)) return { schema, encode: select as unknown as (source: Source) => Json };
  const encode = encoderOf(schema);
  return { schema, encode: (source) => encode(select(source)) };
}

/** A field that is omitted if `select` returns `undefined`. */
export function optionalField<Source, Value = never, Json = unknown>(
  schema: JsonType<Value, Json>,
  select: (source: Source) => NoInfer<Value> | undefined,
): ComputedField<Source, Json | undefined> {
  const encodeValue = encoderOf(schema);
  const encode = (source: Source): Json | undefined => {
    const value = select(source);
    return value === undefined ? undefined : encodeValue(value);
  };
  return { schema, encode, isOptional: true };
}

/** A field that is computed from the whole source. */
export const nested = <Source, Json>(schema: JsonType<Source, Json>): ComputedField<Source, Json> => ({
  schema,
  encode: encoderOf(schema),
});

/** A field that is always `null`. @param schema - what the field may contain in other responses */
export const absent = (schema?: JsonSchema): ComputedField<unknown, null> => ({
  schema: schema === undefined ? { type: 'null' } : orNull(schema),
  encode: () => null,
});
