import type { WireField, WireSchema, WireType } from '../../wire/wire-schema.js';
import { isAbsent, type DocumentBlock, type DocumentValue } from './job-document.js';
import { zeroOf } from './zero-value.js';

/** Fills in the defaults of a block and of the blocks in it from their schemas. Given values are kept. */
export function fillBlock(schema: WireSchema<unknown>, block: DocumentBlock): DocumentBlock {
  // Many times faster than iterating over entries.
  const filled: Record<string, DocumentValue> = {};
  for (const field of fieldsWithDefaults(schema)) filled[field.name] = fillField(field, block[field.name]);
  return filled;
}

interface FilledField {
  readonly name: string;
  readonly type: WireType;
  /** Value if none is given. */
  readonly standard: DocumentValue;
  readonly isFilledLate: boolean;
  /** The field always has a value, and zero means that it was not given. */
  readonly isAlways: boolean;
}

/** The fields of a schema with their defaults, computed once. */
function fieldsWithDefaults(schema: WireSchema<unknown>): readonly FilledField[] {
  let fields = FIELDS.get(schema);
  if (fields === undefined) {
    fields = Object.values(schema.fields).map((field) => {
      const { name, type, written } = field;
      const isFilledLate = written?.isFilledLate === true;
      const standard = isFilledLate ? null : defaultOf(field);
      return { name, type, standard, isFilledLate, isAlways: written?.isAlways === true };
    });
    FIELDS.set(schema, fields);
  }
  return fields;
}

const FIELDS = new WeakMap<WireSchema<unknown>, readonly FilledField[]>();

function fillField({ type, standard, isFilledLate, isAlways }: FilledField, given: DocumentValue): DocumentValue {
  if (isAbsent(given)) return standard;
  if (isFilledLate) return given;
  return isAlways && (given === '' || given === 0) ? standard : fillValue(type, given);
}

/** Blocks, lists and maps have no default. */
const defaultOf = ({ absent, encode, type, written }: WireField<unknown>): DocumentValue => {
  const value = encode(absent);
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') return value;
  return written?.isAlways === true ? zeroOf(type) : null;
};

function fillValue(type: WireType, value: DocumentValue): DocumentValue {
  if (typeof value !== 'object' || value === null) return value;
  switch (type.kind) {
    case 'object':
      return isList(value) ? value : fillBlock(type.schema, value);
    case 'list':
      return isList(value) ? value.map((item) => fillValue(type.of, item)) : value;
    case 'map':
      if (isList(value) || type.of.kind !== 'object') return value;
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, fillValue(type.of, item)]));
    default:
      return value;
  }
}

const isList = (value: DocumentBlock | readonly DocumentValue[]): value is readonly DocumentValue[] =>
  Array.isArray(value);
