import { compareBytes } from '@steppe/values';
import { goFunction, goVariadic, type GoFunctions } from '../../values/go-function.js';
import { anyList, GoList, nilIfEmpty, textList, type GoFunction, type GoValue } from '../../values/go-value.js';
import { checkCount } from '../../values/string-builder.js';
import { isTrue } from '../../values/truth.js';
import { valueKey } from '../../values/value-key.js';
import { indexFrom, integerFrom, textsFrom } from './casts.js';

const ofItems = (work: (items: readonly GoValue[]) => GoValue): GoFunction =>
  goFunction(['list'], ({ items }) => work(items));

const newList = (items: readonly GoValue[]): GoList => {
  checkCount(items.length);
  return anyList(items);
};

const NIL = nilIfEmpty(anyList([]));

const append = goFunction(['list', 'interface {}'], ({ items }, value) => newList([...items, value]));
const prepend = goFunction(['list', 'interface {}'], ({ items }, value) => newList([value, ...items]));
const first = ofItems((items) => items[0] ?? null);
const last = ofItems((items) => items.at(-1) ?? null);
const rest = ofItems((items) => (items.length === 0 ? NIL : anyList(items.slice(1))));
const initial = ofItems((items) => (items.length === 0 ? NIL : anyList(items.slice(0, -1))));
const reverse = ofItems((items) => anyList(items.toReversed()));
const compact = ofItems((items) => anyList(items.filter(isTrue)));
const uniq = ofItems((items) => {
  const known = new Set<string>();
  return anyList(
    items.filter((item) => {
      const { size } = known;
      return known.add(valueKey(item)).size > size;
    }),
  );
});
const without = goVariadic(['list'], 'interface {}', ({ items }, ...omitted) => {
  const known = new Set(omitted.map(valueKey));
  return anyList(items.filter((item) => !known.has(valueKey(item))));
});
const has = goFunction(['interface {}', 'interface {}'], (wanted, list) => {
  if (list === null || list === undefined) return false;
  if (!(list instanceof GoList)) throw new Error('Cannot find has on a value that is not a list');
  const key = valueKey(wanted);
  return list.items.some((item) => valueKey(item) === key);
});
const slice = goVariadic(['list'], 'interface {}', ({ elementType, items }, from, to) => {
  if (items.length === 0) return null;
  const start = indexFrom(integerFrom(from));
  const end = to === undefined ? items.length : indexFrom(integerFrom(to));
  if (start < 0 || start > end || end > items.length) throw new Error(`slice bounds out of range [${start}:${end}]`);
  return new GoList(elementType, items.slice(start, end));
});
const chunk = goFunction(['int', 'list'], (size, { items }) => {
  if (size < 1n) throw new Error('chunks need a size of at least 1');
  const count = Math.ceil(items.length / Number(size));
  return new GoList(
    '[]interface {}',
    Array.from({ length: count }, (_, n) => anyList(items.slice(n * Number(size), (n + 1) * Number(size)))),
  );
});
const list = goVariadic([], 'interface {}', (...items) => anyList(items));

/** Sprig's list functions. The `must` variants are identical, because an error always aborts the template. */
export const SPRIG_LISTS: GoFunctions = {
  list,
  tuple: list,
  append,
  push: append,
  mustAppend: append,
  mustPush: append,
  prepend,
  mustPrepend: prepend,
  first,
  mustFirst: first,
  last,
  mustLast: last,
  rest,
  mustRest: rest,
  initial,
  mustInitial: initial,
  reverse,
  mustReverse: reverse,
  compact,
  mustCompact: compact,
  uniq,
  mustUniq: uniq,
  without,
  mustWithout: without,
  has,
  mustHas: has,
  slice,
  mustSlice: slice,
  chunk,
  mustChunk: chunk,
  concat: goVariadic([], 'list', (...lists) => nilIfEmpty(newList(lists.flatMap(({ items }) => items)))),
  sortAlpha: goFunction(['interface {}'], (value) => textList(textsFrom(value ?? '<nil>').toSorted(compareBytes))),
};
