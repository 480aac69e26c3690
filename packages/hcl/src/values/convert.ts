import { shareClass } from '@steppe/values';
import { parseNumber } from './big-float.js';
import { setOfValues } from './equal.js';
import { formatNumber } from './format-number.js';
import { sameType } from './same-type.js';
import { typeName } from './type-name.js';
import type { CollectionType, ObjectType, TupleType, Type } from './type.js';
import { FALSE, list, map, number, object, text, TRUE, tuple, typeOf, unknown, type Value } from './value.js';

/** A value does not fit a type. The message names what is required, without a full stop. */
export class ConversionError extends Error {}

shareClass(ConversionError, '@steppe/hcl/ConversionError');

/**
 * Converts a value to a type, for arguments of blocks, parameters of functions, and variables. Null and unknown values
 * fit every type.
 * @throws {@link ConversionError}
 */
export function convert(value: Value, type: Type): Value {
  if (type.kind === 'any') return value;
  if (value.kind === 'null') return value.type === type ? value : { kind: 'null', type };
  if (value.kind === 'unknown') return value.type === type ? value : unknown(type);
  switch (type.kind) {
    case 'text':
      return toText(value);
    case 'number':
      return toNumber(value);
    case 'bool':
      return toBool(value);
    case 'list':
    case 'set':
      return toSequence(value, type);
    case 'map':
      return toMap(value, type);
    case 'tuple':
      return toTuple(value, type);
    case 'object':
      return toObject(value, type);
  }
}

function toText(value: Value): Value {
  if (value.kind === 'text') return value;
  if (value.kind === 'number') return text(formatNumber(value.number));
  if (value.kind === 'bool') return text(String(value.bool));
  throw mismatch(value, { kind: 'text' });
}

function toNumber(value: Value): Value {
  if (value.kind === 'number') return value;
  if (value.kind !== 'text') throw mismatch(value, { kind: 'number' });
  const parsed = parseNumber(value.text);
  if (parsed === undefined) throw new ConversionError('a number is required');
  return number(parsed);
}

function toBool(value: Value): Value {
  if (value.kind === 'bool') return value;
  if (value.kind !== 'text') throw mismatch(value, { kind: 'bool' });
  if (value.text === 'true' || value.text === '1') return TRUE;
  if (value.text === 'false' || value.text === '0') return FALSE;
  const lower = /^(?:true|false)$/i.exec(value.text)?.[0].toLowerCase();
  const advice = lower === undefined ? '' : `; to convert from string, use lowercase "${lower}"`;
  throw new ConversionError(`a bool is required${advice}`);
}

function toSequence(value: Value, type: CollectionType): Value {
  if (value.kind !== 'list' && value.kind !== 'set' && value.kind !== 'tuple') throw mismatch(value, type);
  if (value.kind === type.kind && sameType(value.element, type.element)) return value;
  const items = value.items.map((item) => convert(item, type.element));
  return type.kind === 'list' ? list(type.element, items) : setOfValues(type.element, items);
}

function toMap(value: Value, type: CollectionType): Value {
  if (value.kind !== 'map' && value.kind !== 'object') throw mismatch(value, type);
  if (value.kind === 'map' && sameType(value.element, type.element)) return value;
  return map(
    type.element,
    Array.from(value.entries, ([key, item]) => [key, convert(item, type.element)]),
  );
}

function toTuple(value: Value, type: TupleType): Value {
  if (value.kind !== 'tuple') throw mismatch(value, type);
  const { length } = type.elements;
  if (value.items.length !== length) {
    throw new ConversionError(`a tuple of ${length} elements is required, but have ${value.items.length}`);
  }
  return tuple(type.elements.map((element, at) => convert(value.items[at] as Value, element)));
}

function toObject(value: Value, type: ObjectType): Value {
  if (value.kind !== 'map' && value.kind !== 'object') throw mismatch(value, type);
  const missing: string[] = [];
  const entries: [string, Value][] = [];
  for (const [name, attribute] of type.attributes) {
    const item = value.entries.get(name);
    if (item === undefined) missing.push(`"${name}"`);
    else entries.push([name, convert(item, attribute)]);
  }
  if (missing.length === 1) throw new ConversionError(`attribute ${missing.join()} is required`);
  if (missing.length > 1) {
    throw new ConversionError(`attributes ${new Intl.ListFormat('en').format(missing)} are required`);
  }
  return object(entries);
}

const mismatch = (value: Value, type: Type): ConversionError =>
  new ConversionError(`${typeName(type)} required, but have ${typeName(typeOf(value))}`);
