import type { JsonSchema, Shape } from './json-schema.js';
import { schemaOfWire } from './wire-to-schema.js';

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
