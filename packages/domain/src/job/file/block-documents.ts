import type { GivenBlock, Span } from '@steppe/hcl';
import { groupBy } from '@steppe/values/internal';
import type { AnyWireField, AnyWireSchema } from '../../wire/wire-schema.js';
import { zeroOf } from '../document/zero-value.js';
import { writtenName } from './schema-shapes.js';

/** A block in the API's JSON, with `null` for values that were not given. */
export type BlockDocument = Record<string, unknown>;

/** Adjusts the document of one kind of block where it cannot be derived from the schema. */
export type Completion = (document: BlockDocument, given: GivenBlock, report: Report) => void;
export type Report = (span: Span, summary: string, detail: string) => void;

/** Precomputed data for creating documents of one kind of block. */
interface Plan {
  /** The document of an empty block. */
  readonly empty: BlockDocument;
  /** Fields by their names in job files. Some blocks belong to two fields. */
  readonly byWrittenName: ReadonlyMap<string, readonly AnyWireField[]>;
}

const plans = new WeakMap<AnyWireSchema, Plan>();

function planOf(schema: AnyWireSchema): Plan {
  const known = plans.get(schema);
  if (known !== undefined) return known;
  const fields = Object.values(schema.fields);
  // Created in one step, because copying an object that grew key by key takes sixteen times as long.
  const empty: BlockDocument = Object.fromEntries(fields.map((field) => [field.name, absentOf(field)]));
  const written = fields.filter((field) => field.written?.isJsonOnly !== true);
  const plan = { empty, byWrittenName: groupBy(written, writtenName) };
  plans.set(schema, plan);
  return plan;
}

/** Creates documents for blocks, based on the schemas of their JSON. */
export class BlockDocuments {
  readonly #completions: ReadonlyMap<AnyWireSchema, Completion>;
  readonly #report: Report;

  constructor(completions: ReadonlyMap<AnyWireSchema, Completion>, report: Report) {
    this.#completions = completions;
    this.#report = report;
  }

  of(schema: AnyWireSchema, given: GivenBlock, label?: string): BlockDocument {
    const { empty, byWrittenName } = planOf(schema);
    const document = { ...empty };
    const { values, blocks } = given.content;
    for (const [name, { value }] of values) {
      for (const field of byWrittenName.get(name) ?? []) document[field.name] = value ?? absentOf(field);
    }
    if (blocks.length > 0) {
      for (const [type, found] of groupBy(blocks, ({ type }) => type)) {
        for (const field of byWrittenName.get(type) ?? []) document[field.name] = this.#nested(field, found);
      }
    }
    if (label !== undefined) document[label] = given.labels[0] ?? null;
    this.#completions.get(schema)?.(document, given, this.#report);
    return document;
  }

  #nested({ type, written = {} }: AnyWireField, found: readonly GivenBlock[]): unknown {
    const { label } = written;
    const [first] = found;
    if (type.kind === 'object') return first && this.of(type.schema, first, label);
    const inner = 'of' in type && type.of.kind === 'object' ? type.of.schema : undefined;
    if (inner === undefined) return first?.values;
    const documents = found.map((block) => this.of(inner, block, label));
    if (type.kind === 'list') return documents;
    return Object.fromEntries(documents.map((document) => [document[label ?? ''], document]));
  }
}

/** JSON value of a field that was not given. */
const absentOf = ({ type, written }: AnyWireField): unknown =>
  written?.isAlways === true && type.kind !== 'list' ? zeroOf(type) : null;
