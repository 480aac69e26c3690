import { compareBytes } from '@steppe/values';
import { GoInteger, GoList, GoMap, GoObject, integerOf, NilMap, type GoValue } from '../../values/go-value.js';
import { member, stringOrEmpty, textsOf } from './json-members.js';

type Fields = Readonly<Record<string, GoValue>>;

/** @param encoded - the fields in JSON, if they differ */
export const structOf = (type: string, fields: Fields, encoded?: Fields): GoObject =>
  new GoObject(type, fields, { json: encoded && new GoObject(type, encoded) });

/** A map that Consul has left out is nil. */
export function mapOf(
  source: GoValue,
  valueType = 'string',
  convert: (item: GoValue) => GoValue = stringOrEmpty,
): GoMap {
  const members = { missing: convert(undefined) };
  if (!(source instanceof GoMap)) return new NilMap({ valueType }, new Map(), members);
  return new GoMap({ valueType }, new Map(Array.from(source.entries, ([key, item]) => [key, convert(item)])), members);
}

export const itemsOf = (source: GoValue): readonly GoValue[] => (source instanceof GoList ? source.items : []);

export const tagsOf = (source: GoValue): GoList =>
  new GoList('string', textsOf(source).toSorted(compareBytes), { type: 'dependency.ServiceTags' });

export function sortedBy(items: readonly GoObject[], first: string, second: string): readonly GoObject[] {
  const compare = (a: GoObject, b: GoObject, name: string): number =>
    compareBytes(stringOrEmpty(a.fields[name]), stringOrEmpty(b.fields[name]));
  return items.toSorted((a, b) => compare(a, b, first) || compare(a, b, second));
}

/** Copies members of a JSON object into the fields of a struct. Missing ones get Go's zero value. */
type CopyFields = (source: GoValue, ...names: readonly string[]) => Fields;

const fieldsOf =
  (convert: (value: GoValue) => GoValue): CopyFields =>
  (source, ...names) =>
    Object.fromEntries(names.map((name) => [name, convert(member(source, name))]));

export const stringFields: CopyFields = fieldsOf(stringOrEmpty);
export const boolFields: CopyFields = fieldsOf((value) => value === true);
export const intFields: CopyFields = fieldsOf((value) => integerOf(value) ?? 0n);
export const mapFields: CopyFields = fieldsOf(mapOf);
const uintFields: CopyFields = fieldsOf((value) => new GoInteger('uint64', integerOf(value) ?? 0n));

export const indexFields = (source: GoValue): Fields => uintFields(source, 'CreateIndex', 'ModifyIndex');

/** Drops the named fields if they are empty, as Go's `omitempty` does. */
export const omitEmpty = (fields: Fields, ...names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([name, value]) => value !== '' || !names.includes(name)));
