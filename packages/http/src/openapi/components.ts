import type { AnyWireField, WireType } from '@steppe/domain';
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
  type JsonSchema,
  type ObjectSchema,
  type Shape,
  type WireShape,
} from './json-schema.js';

/** Nomad may return a value in these fields. */
const UNSUPPORTED: JsonSchema = { description: '`null` in Steppe.' };

/** A schema as it appears in the document. */
export type PlainSchema = Readonly<Record<string, unknown>>;

/** Collects the named schemas of a document, so that each is defined once. */
export class Components {
  readonly schemas: Record<string, PlainSchema> = {};
  /** The source of each named schema, to detect name collisions. */
  readonly #sources = new Map<string, string | object>();
  readonly #location: string;

  /** @param location - where the caller puts `schemas`, as the start of a `$ref` */
  constructor(location = '#/components/schemas/') {
    this.#location = location;
  }

  /** @returns the schema, with named schemas replaced by `$ref`s. @throws an `Error` if two schemas share a name */
  plain(shape: Shape): PlainSchema {
    const schema = 'wire' in shape ? schemaOfWire(shape) : shape;
    const { title, ...unnamed } = schema;
    if (title === undefined) return this.#inside(unnamed);
    const source = sourceOf(shape, schema);
    const known = this.#sources.get(title);
    if (known === undefined) {
      this.#sources.set(title, source);
      // A placeholder, because the schema may be recursive.
      this.schemas[title] = {};
      this.schemas[title] = this.#inside(unnamed);
    } else if (known !== source && !isSame(this.schemas[title], this.#inside(unnamed))) {
      throw new Error(`the OpenAPI document has two different schemas named ${title}`);
    }
    return { $ref: this.#location + title };
  }

  #inside(schema: JsonSchema): PlainSchema {
    const { properties, additionalProperties, items, anyOf, required, ...rest } = schema;
    return {
      ...rest,
      ...(required === undefined || required.length === 0 ? {} : { required: required.toSorted() }),
      ...(properties === undefined ? {} : { properties: this.#each(properties) }),
      ...(additionalProperties === undefined
        ? {}
        : {
            additionalProperties:
              typeof additionalProperties === 'boolean' ? additionalProperties : this.plain(additionalProperties),
          }),
      ...(items === undefined ? {} : { items: this.plain(items) }),
      ...(anyOf === undefined ? {} : { anyOf: anyOf.map((each) => this.plain(each)) }),
    };
  }

  #each(properties: Readonly<Record<string, Shape>>): Record<string, PlainSchema> {
    return Object.fromEntries(
      Object.entries(properties)
        .toSorted(([a], [b]) => (a < b ? -1 : 1))
        .map(([name, shape]) => [name, this.plain(shape)]),
    );
  }
}

/** Conversions of the same wire schema are the same object. */
const sourceOf = (shape: Shape, schema: JsonSchema): object =>
  'wire' in shape && shape.change === undefined && shape.form !== 'sparse' ? shape.wire : schema;

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Converts the fields of a wire schema. Objects in them are left for the caller to convert. */
function schemaOfWire({ wire, form, change }: WireShape): JsonSchema {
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
