import { GoList, GoMap, type GoValue } from '../../values/go-value.js';

/** Reads a member of a JSON value. */
export const member = (value: GoValue, ...names: readonly string[]): GoValue =>
  names.reduce((inner, name) => (inner instanceof GoMap ? inner.entries.get(name) : undefined), value);

export const stringOrEmpty = (value: GoValue): string => (typeof value === 'string' ? value : '');
export const textsOf = (value: GoValue): readonly string[] =>
  value instanceof GoList ? value.items.map(stringOrEmpty) : [];
