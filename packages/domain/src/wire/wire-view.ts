import { compareBytes } from '@steppe/values';
import { encodeTimestamp } from './timestamp.js';

/** The subset of JSON Schema that describes views. */
export interface ViewSchema {
  readonly title?: string;
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly enum?: readonly string[];
  readonly properties?: Readonly<Record<string, ViewSchema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: ViewSchema;
  readonly items?: ViewSchema;
  readonly anyOf?: readonly ViewSchema[];
}

/**
 * JSON that is computed from a value and never decoded. The encoder, its result type and the JSON Schema come from one
 * declaration. JSON that mirrors a value field by field is a `wireSchema` instead.
 */
export interface WireView<Value, Json> {
  readonly schema: ViewSchema;
  readonly encode: (value: Value) => Json;
}

type JsonOf<Fields extends Readonly<Record<string, WireView<never, unknown>>>> = {
  -readonly [Name in keyof Fields]: ReturnType<Fields[Name]['encode']>;
};

const same = <T>(value: T): T => value;

/** A value that is its own JSON. */
export const plain = <T>(schema: ViewSchema): WireView<T, T> => ({ schema, encode: same });

export const STRING = plain<string>({ type: 'string' });
export const INTEGER = plain<number>({ type: 'integer' });
export const BOOLEAN = plain<boolean>({ type: 'boolean' });
export const INTEGERS = plain<readonly number[]>({ type: 'array', items: INTEGER.schema });
export const STRING_MAP = plain<Readonly<Record<string, string>>>({
  type: 'object',
  additionalProperties: STRING.schema,
});

/** Unix milliseconds; RFC 3339 in JSON. */
export const TIME: WireView<number, string> = {
  schema: { type: 'string', format: 'date-time' },
  encode: encodeTimestamp,
};

export const enumOf = <T extends string>(...values: readonly T[]): WireView<T, T> =>
  plain({ type: 'string', enum: values });

export const arrayOf = <Value, Json>({
  schema,
  encode,
}: WireView<Value, Json>): WireView<readonly Value[], Json[]> => ({
  schema: { type: 'array', items: schema },
  encode: (values) => values.map((value) => encode(value)),
});

export const recordOf = <Value, Json>({
  schema,
  encode,
}: WireView<Value, Json>): WireView<Readonly<Record<string, Value>>, Record<string, Json>> => ({
  schema: { type: 'object', additionalProperties: schema },
  encode: (values) => mapValues(values, encode),
});

/** Faster than `Object.fromEntries`. The copy comes first, so that `__proto__` is an ordinary key. */
export function mapValues<Value, Json>(
  values: Readonly<Record<string, Value>>,
  encode: (value: Value, key: string) => Json,
): Record<string, Json> {
  const json: Record<string, unknown> = { ...values };
  for (const key of Object.keys(values)) json[key] = encode(values[key] as Value, key);
  return json as Record<string, Json>;
}

/** `null` for `undefined`. */
export function nullable<Value, Json>({
  schema,
  encode,
}: WireView<Value, Json>): WireView<Value | undefined, Json | null> {
  const { title, type } = schema;
  return {
    schema:
      title === undefined && typeof type === 'string'
        ? { ...schema, type: [type, 'null'] }
        : { anyOf: [schema, { type: 'null' }] },
    encode: (value) => (value === undefined ? null : encode(value)),
  };
}

/** A field with the value that `select` takes from the object. */
export function field<Source, Value, Json>(
  { schema, encode }: WireView<Value, Json>,
  select: (source: Source) => NoInfer<Value>,
): WireView<Source, Json> {
  // Most fields are plain, and need only one call.
  const isPlain = (encode as unknown) === same;
  return {
    schema,
    encode: isPlain ? (select as unknown as (source: Source) => Json) : (source) => encode(select(source)),
  };
}

/** A field that is always `null`. @param view - what the field may contain in other responses */
export const absent = (view?: WireView<never, unknown>): WireView<unknown, null> => ({
  schema: view === undefined ? { type: 'null' } : nullable(view).schema,
  encode: () => null,
});

/** Declares fields that several objects share. */
export const fieldsOf =
  <Source>() =>
  <Fields extends Readonly<Record<string, WireView<Source, unknown>>>>(fields: Fields): Fields =>
    fields;

/**
 * Declares an object by its JSON field names. It takes two calls, so that `Source` is given and the fields are inferred.
 * @param title - its name in the API description; none for a part of another object
 */
export const objectView =
  <Source>(title?: string) =>
  <Fields extends Readonly<Record<string, WireView<Source, unknown>>>>(
    fields: Fields,
  ): WireView<Source, JsonOf<Fields>> => {
    // Sorted, which saves the JSON encoder from sorting each object.
    const sorted = Object.entries<WireView<Source, unknown>>(fields)
      .map(([name, { schema, encode }]) => ({ name, schema, encode }))
      .toSorted((a, b) => compareBytes(a.name, b.name));
    // V8 turns an object into a hash table if many computed keys are added to it, but not if they are overwritten.
    const template = Object.fromEntries(sorted.map(({ name }) => [name, null]));
    return {
      schema: {
        ...(title === undefined ? {} : { title }),
        type: 'object',
        properties: Object.fromEntries(sorted.map(({ name, schema }) => [name, schema])),
        required: sorted.map(({ name }) => name),
      },
      encode: (source) => {
        const json: Record<string, unknown> = { ...template };
        for (const { name, encode } of sorted) json[name] = encode(source);
        return json as JsonOf<Fields>;
      },
    };
  };
