import {
  DURATION,
  integerOfBits,
  listOf,
  mapOf,
  ofType,
  TEXT,
  type AttributeShape,
  type BlockShape,
  type ContentShape,
  type NestedShape,
} from '@steppe/hcl';
import { BOOL, NUMBER } from '@steppe/hcl/internal';
import type { AnyWireField, AnyWireSchema, WireType } from '../../wire/wire-schema.js';

/** Name of a field in job files: its JSON name in snake case, unless the schema specifies another. */
export const writtenName = ({ name, written }: AnyWireField): string =>
  written?.name ?? name.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => `_${letter}`).toLowerCase();

/** Adjusts the shape of one kind of block where it cannot be derived from the schema. */
export type ShapeChange = (shape: BlockShape, shapes: SchemaShapes) => BlockShape;

/** Permitted contents of the blocks in a job file, based on the schemas of their JSON. */
export class SchemaShapes {
  readonly #changes: ReadonlyMap<AnyWireSchema, ShapeChange>;
  readonly #known = new Map<AnyWireSchema, BlockShape>();

  constructor(changes: ReadonlyMap<AnyWireSchema, ShapeChange>) {
    this.#changes = changes;
  }

  of(schema: AnyWireSchema): BlockShape {
    const known = this.#known.get(schema);
    if (known !== undefined) return known;
    const attributes: Record<string, AttributeShape> = {};
    const blocks: Record<string, NestedShape> = {};
    for (const field of Object.values(schema.fields)) {
      const { type, written = {} } = field;
      if (written.isJsonOnly === true) continue;
      const name = writtenName(field);
      const attribute = attributeOf(field);
      if (attribute !== undefined) attributes[name] = { ...attribute, isRequired: written.isRequired === true };
      const content = this.#content(type);
      if (content === undefined || written.asArgument === 'only') continue;
      blocks[name] = {
        shape: written.label === undefined ? content : withoutArgument(content, written.label.toLowerCase()),
        isRepeated: isRepeated(type),
        ...(written.label === undefined ? {} : { labels: ['name'] }),
      };
    }
    const plain: BlockShape = { attributes, blocks };
    const shape = this.#changes.get(schema)?.(plain, this) ?? plain;
    this.#known.set(schema, shape);
    return shape;
  }

  #content(type: WireType): ContentShape | undefined {
    if (type.kind === 'object') return this.of(type.schema);
    if (type.kind === 'list') return type.of.kind === 'object' ? this.of(type.of.schema) : undefined;
    if (type.kind !== 'map') return undefined;
    switch (type.of.kind) {
      case 'object':
        return this.of(type.of.schema);
      case 'any':
        return 'free';
      case 'list':
        return { each: ofType(listOf(TEXT)) };
      default:
        return { each: ofType(TEXT) };
    }
  }
}

/** A block's label cannot also be given as an argument, which the label would override. */
export function withoutArgument(shape: ContentShape, name: string): ContentShape {
  if (typeof shape === 'string' || !('attributes' in shape)) return shape;
  const { [name]: _, ...attributes } = shape.attributes;
  return { ...shape, attributes };
}

/** Lists and maps of blocks are written as several blocks, and maps of plain values as one. */
const isRepeated = (type: WireType): boolean => 'of' in type && type.of.kind === 'object';

function attributeOf({ type, written = {} }: AnyWireField): AttributeShape | undefined {
  const allowsNull = written.isAlways !== true;
  switch (type.kind) {
    case 'text':
      return ofType(TEXT, allowsNull);
    case 'integer':
      return integerOfBits(written.bits ?? 64, allowsNull);
    case 'decimal':
      return ofType(NUMBER, allowsNull);
    case 'flag':
      return ofType(BOOL, allowsNull);
    case 'duration':
      return DURATION;
    case 'list':
      if (type.of.kind === 'text') return ofType(listOf(TEXT));
      return type.of.kind === 'integer' ? ofType(listOf(NUMBER)) : undefined;
    case 'map':
      return written.asArgument === undefined ? undefined : ofType(mapOf(TEXT));
    default:
      return undefined;
  }
}
