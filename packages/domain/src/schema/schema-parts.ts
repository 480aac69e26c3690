import * as v from 'valibot';
import { jsonMap } from '../decoding/json-schemas.js';

/** Names and ids. Above every limit that the configuration or a job has for them. */
export const MAX_NAME_LENGTH = 1_024;
/** Year 2248. Clients of the API read times as 64-bit nanoseconds. */
const MAX_TIME_MS = 2 ** 43;

export type Schema<T> = v.GenericSchema<unknown, T>;

/** The type that a schema describes. */
export type Infer<S extends v.GenericSchema> = v.InferOutput<S>;

export interface Fields<Entries extends v.ObjectEntries>
  extends Schema<Readonly<Infer<v.ObjectSchema<Entries, undefined>>>> {
  readonly entries: Entries;
}

/** An object with read-only fields. All others are dropped, which lets newer agents add some. */
export const fields = <Entries extends v.ObjectEntries>(entries: Entries): Fields<Entries> => v.object(entries);

/** Like {@link fields}, for a type that exists already. A new field of it does not compile until it has a schema. */
export const fieldsFor = <T>(entries: { readonly [Key in keyof T]-?: Schema<T[Key]> }): Schema<T> =>
  v.object(entries as v.ObjectEntries) as Schema<unknown> as Schema<T>;

/** The schema of a whole request. It stops at the first issue, because a message can contain a million. */
export const request = <T>(schema: Schema<T>): Schema<T> => v.config(schema, { abortEarly: true });

export const text = (maxLength: number): Schema<string> => v.pipe(v.string(), v.maxLength(maxLength));

export const name = text(MAX_NAME_LENGTH);

/** Free text that is truncated instead of rejected, because a job can determine its length. */
export const truncatedText = (maxLength: number): Schema<string> =>
  v.pipe(
    v.string(),
    v.transform((value) => value.slice(0, maxLength)),
  );

export const integer = (min: number, max: number): Schema<number> =>
  v.pipe(v.number(), v.safeInteger(), v.minValue(min), v.maxValue(max));

/** An index or a number of things. */
export const count = integer(0, Number.MAX_SAFE_INTEGER);

/** A measured or configured amount. Clients of the API cannot decode fractions, and JSON turns a failed measurement into `null`. */
export const amount: Schema<number> = v.pipe(v.nullable(v.number(), 0), v.transform(Math.trunc), v.safeInteger());

/** Unix milliseconds. */
export const time: Schema<number> = v.pipe(v.number(), v.minValue(0), v.maxValue(MAX_TIME_MS));

export const list = <T>(item: Schema<T>, maxLength?: number): Schema<readonly T[]> =>
  maxLength === undefined ? v.array(item) : v.pipe(v.array(item), v.maxLength(maxLength));

/** A {@link jsonMap} whose keys are limited, and that can be stored. */
export function record<T>(value: Schema<T>, key: Schema<string> = name): Schema<Readonly<Record<string, T>>> {
  const schema = jsonMap(value, key, 'Invalid type: Expected Object');
  // These are the properties of Valibot's record that `decodeStored` reads.
  return Object.assign(schema, { type: 'record', value });
}

export const jsonBytes = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));
