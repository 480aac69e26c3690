import * as v from 'valibot';

/** A node writes its own replies, so nothing in them has its documented type or size for certain. */
const MAX_ITEMS = 100;
const MAX_TEXT = 2_000;

/** Replacements for the lenient schemas, which also limit sizes. */
export const untrusted = {
  text: v.fallback(
    v.pipe(
      v.string(),
      v.transform((text) => text.slice(0, MAX_TEXT)),
    ),
    '',
  ),
  number: v.fallback(v.pipe(v.number(), v.finite()), 0),
  list: <T>(item: v.GenericSchema<unknown, T>): v.GenericSchema<unknown, readonly T[]> =>
    v.fallback(
      v.pipe(
        v.array(v.unknown()),
        v.transform((items) => items.slice(0, MAX_ITEMS)),
        v.array(item),
      ),
      [],
    ),
};
