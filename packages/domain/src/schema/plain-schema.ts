import * as v from 'valibot';
import type { AnyWireField, AnyWireSchema, WireSchema, WireType } from '../wire/wire-schema.js';
import { record, type Schema } from './schema-parts.js';

export interface PlainSchema<T> extends Schema<T> {
  readonly entries: {
    readonly [Key in keyof T]-?: undefined extends T[Key]
      ? v.OptionalSchema<Schema<T[Key]>, undefined>
      : Schema<T[Key]>;
  };
}

const converted = new WeakMap<AnyWireSchema, Schema<unknown>>();

/** Describes the objects of a wire schema as they are in memory, with the names, units and defaults of TypeScript. */
export function plainSchema<T>(wire: WireSchema<T>): PlainSchema<T> {
  if (!converted.has(wire)) {
    const entries = Object.entries(wire.fields).map(([key, field]) => [key, convertField(field)] as const);
    converted.set(wire, v.object(Object.fromEntries(entries)));
  }
  return converted.get(wire) as PlainSchema<T>;
}

const STRING = v.string();
const NUMBER = v.number();
const BOOLEAN = v.boolean();

/** The default has precedence, because some fields are text in the API and numbers in memory. */
const convertField = ({ type, absent }: AnyWireField): Schema<unknown> =>
  v.optional(typeof absent === 'number' ? NUMBER : convertType(type), absent);

function convertType(type: WireType): Schema<unknown> {
  switch (type.kind) {
    case 'text':
    case 'bytes':
      return STRING;
    case 'integer':
    case 'decimal':
    case 'duration':
    case 'time':
      return NUMBER;
    case 'flag':
      return BOOLEAN;
    case 'any':
      return v.unknown();
    case 'list':
      return v.array(convertType(type.of));
    case 'map':
      return record(convertType(type.of), STRING);
    case 'object':
      return plainSchema(type.schema);
  }
}
