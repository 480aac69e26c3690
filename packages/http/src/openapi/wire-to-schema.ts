import type { AnyWireField, WireType } from '@steppe/domain';
import type { JsonSchema, ObjectSchema, Shape, WireShape } from './json-schema.js';
import {
  ANYTHING,
  DECIMAL,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  NANOSECONDS,
  orNull,
  TEXT,
  TIME,
  UNIX_TIME,
} from './json-schema.js';

/** Nomad may return a value in these fields. */
const UNSUPPORTED: JsonSchema = { description: '`null` in Steppe.' };

/** Converts the fields of a wire schema. Objects in them are left for the caller to convert. */
export function schemaOfWire({ wire, form, change }: WireShape): JsonSchema {
  const properties: Record<string, Shape> = {};
  const required: string[] = [];
  for (const field of Object.values(wire.fields)) {
    const { name } = field;
    properties[name] = form === 'input' ? orNull(inputOf(field)) : outputOf(field, form);
    if (form === 'full') required.push(name);
  }
  if (form === 'full') {
    for (const name of wire.unsupported ?? []) {
      properties[name] = UNSUPPORTED;
      required.push(name);
    }
  }
  const title = wire.name === undefined ? undefined : `${wire.name}${form === 'input' ? 'Input' : ''}`;
  const schema: ObjectSchema = { ...(title === undefined ? {} : { title }), type: 'object', properties, required };
  return change === undefined ? schema : change(schema);
}

/** The schema of a field in responses. */
function outputOf(field: AnyWireField, form: 'full' | 'sparse'): Shape {
  const shape = isText(field) ? stringSchema(field.type) : shapeOf(field.type, 'output');
  return form === 'full' && field.encode(field.absent) === null ? orNull(shape) : shape;
}

/** The schema of a field in requests. */
const inputOf = (field: AnyWireField): Shape =>
  field.type.kind === 'time' && isText(field) ? TIME : shapeOf(field.type, 'input');

/** Times and durations are strings in some fields, and numbers in others. */
const isText = ({ type: { kind }, encode }: AnyWireField): boolean =>
  (kind === 'time' || kind === 'duration') && typeof encode(1) === 'string';

const stringSchema = ({ kind }: WireType): JsonSchema => (kind === 'time' ? TIME : TEXT);

function shapeOf(type: WireType, direction: 'input' | 'output'): Shape {
  switch (type.kind) {
    case 'text':
      return TEXT;
    case 'bytes':
      return { type: 'string', contentEncoding: 'base64' };
    case 'integer':
      return INTEGER;
    case 'decimal':
      return DECIMAL;
    case 'flag':
      return FLAG;
    case 'duration':
      return direction === 'output'
        ? NANOSECONDS
        : { type: ['integer', 'string'], description: 'Nanoseconds, or a text such as `30s`.' };
    case 'time':
      return UNIX_TIME;
    case 'any':
      return ANYTHING;
    case 'list':
      return listOf(shapeOf(type.of, direction));
    case 'map':
      return mapOf(shapeOf(type.of, direction));
    case 'object': {
      const form = type.sparse === true ? 'sparse' : 'full';
      return { wire: type.schema, form: direction === 'input' ? 'input' : form };
    }
  }
}
