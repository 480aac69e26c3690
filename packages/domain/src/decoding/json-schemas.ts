import { isObject } from '@steppe/values/internal';
import * as v from 'valibot';

type Schema<T> = v.GenericSchema<unknown, T>;
type Fields<Entries extends v.ObjectEntries> = v.InferOutput<v.ObjectSchema<Entries, undefined>>;

/** Any object, which is passed on as it is. */
export const JSON_OBJECT: Schema<Readonly<Record<string, unknown>>> =
  v.custom<Readonly<Record<string, unknown>>>(isObject);

/** Unlike `v.object`, it refuses a list. That matters where all fields are optional. */
export const jsonObject = <const Entries extends v.ObjectEntries>(entries: Entries): Schema<Fields<Entries>> =>
  v.pipe(v.custom<unknown>(isObject), v.object(entries));

/** Unlike `v.record`, it refuses a list, and keeps keys such as `constructor`, which users may choose. */
export const jsonMap = <T>(
  value: Schema<T>,
  key: Schema<string> = v.string(),
  message?: string,
): Schema<Readonly<Record<string, T>>> =>
  v.pipe(
    v.custom<object, string | undefined>(isObject, message),
    v.transform((fields) => new Map<unknown, unknown>(Object.entries(fields))),
    v.map(key, value),
    v.transform((entries) => Object.fromEntries(entries)),
  );

/**
 * Schemas that never fail: a value that is missing, `null` or of another type becomes the zero value. They are for data
 * whose fields vary between programs and versions, and in which one odd field must not hide the others.
 */
export const lenient = {
  text: v.fallback(v.string(), ''),
  number: v.fallback(v.number(), 0),
  flag: v.fallback(v.boolean(), false),
  optional: <T>(schema: Schema<T>): Schema<T | undefined> => v.fallback(v.optional(schema), undefined),
  map: <T>(value: Schema<T>): Schema<Readonly<Record<string, T>>> => v.fallback(jsonMap(value), {}),

  /** Leaves out the items that do not match. */
  list: <T>(item: Schema<T>): Schema<readonly T[]> => {
    const matching = v.transform((items: (T | undefined)[]): readonly T[] =>
      items.filter((each) => each !== undefined),
    );
    return v.fallback(v.pipe(v.array(lenient.optional(item)), matching), []);
  },

  /** @param entries - must be lenient too */
  object: <const Entries extends v.ObjectEntries>(entries: Entries): Schema<Fields<Entries>> => {
    const schema: Schema<Fields<Entries>> = v.object(entries);
    return v.fallback(schema, () => v.parse(schema, {}));
  },
} as const;
