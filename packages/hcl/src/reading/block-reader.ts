import { formatRange } from '../diagnostics/diagnostic.js';
import type { Evaluator } from '../evaluation/evaluator.js';
import type { Scope } from '../evaluation/scope.js';
import { similarName } from '../evaluation/suggestion.js';
import {
  headOf,
  nameOf,
  openBraceOf,
  typeSpanOf,
  type Attribute,
  type Block,
  type Body,
  type Expression,
  type Span,
} from '../syntax/nodes.js';
import { placeOf } from '../syntax/place-of.js';
import { ConversionError } from '../values/convert.js';
import type { BlockContent, GivenBlock, GivenValue } from './block-content.js';
import type { AttributeShape, BlockShape, ContentShape, NestedShape } from './block-shape.js';
import { expandDynamic } from './dynamic-blocks.js';
import { readFreeForm } from './free-form.js';
import { UnsuitableValueError } from './readers.js';

/** Reads blocks according to their shapes, and reports to the evaluator what does not match. */
export class BlockReader {
  readonly #evaluator: Evaluator;
  /** Free-form blocks, which are evaluated once everything else is valid. */
  readonly #later: (() => void)[] = [];

  constructor(evaluator: Evaluator) {
    this.#evaluator = evaluator;
  }

  /** Evaluates the free-form blocks that have been read. */
  finish(): void {
    for (const read of this.#later.splice(0)) read();
  }

  read(body: Body, shape: BlockShape, scope: Scope): BlockContent {
    const values = this.#values(body, shape, scope);
    const blocks = expandDynamic(body, shape, scope, this.#evaluator).flatMap(({ block, scope: inner }) =>
      this.#block(block, shape, values, inner),
    );
    this.#assertSingle(body, blocks, shape, values);
    return { values, blocks };
  }

  #values(body: Body, shape: BlockShape, scope: Scope): ReadonlyMap<string, GivenValue> {
    const values = new Map<string, GivenValue>();
    for (const name of requiredIn(shape)) {
      if (body.attributes.some((each) => each.name === name)) continue;
      const place = { start: body.start, end: body.start };
      const detail = `The argument ${JSON.stringify(name)} is required, but no definition was found.`;
      this.#evaluator.report(place, 'Missing required argument', detail);
    }
    let given: ReadonlySet<string> | undefined;
    for (const attribute of body.attributes) {
      const { name, value } = attribute;
      const expected = Object.hasOwn(shape.attributes, name) ? shape.attributes[name] : undefined;
      if (expected === undefined) {
        given ??= new Set(body.attributes.map((each) => each.name));
        this.#reportUnknownArgument(attribute, given, shape);
      } else {
        const read = expected.isExpression === true ? value : this.#value(value, expected, scope);
        if (read !== undefined)
          values.set(name, { value: read, span: attribute, valueSpan: value, place: placeOf(value) });
      }
    }
    return values;
  }

  /** `undefined` for an unknown or unsuitable value. */
  #value(expression: Expression, { read }: AttributeShape, scope: Scope): unknown {
    const value = this.#evaluator.evaluate(expression, scope);
    if (value.kind === 'unknown') return undefined;
    try {
      return read(value);
    } catch (error) {
      if (error instanceof UnsuitableValueError) {
        this.#evaluator.report(placeOf(expression), error.summary, error.message);
      } else if (error instanceof ConversionError) {
        const detail = `Unsuitable value: ${error.message}`;
        this.#evaluator.report(placeOf(expression), 'Unsuitable value type', detail);
      } else throw error;
      return undefined;
    }
  }

  #block(
    block: Block,
    shape: BlockShape,
    values: ReadonlyMap<string, GivenValue>,
    scope: Scope,
  ): readonly GivenBlock[] {
    const { type } = block;
    const expected = Object.hasOwn(shape.blocks, type) ? shape.blocks[type] : undefined;
    if (expected === undefined) {
      this.#reportUnknownBlock(block, shape, values);
      return [];
    }
    if (!this.#hasLabels(block, expected)) return [];
    const labels = block.labels.map(({ text }) => text);
    const span = headOf(block);
    return [{ type, labels, span, labelSpans: block.labels, ...this.#content(block.body, expected.shape, scope) }];
  }

  #content(body: Body, shape: ContentShape, scope: Scope): Pick<GivenBlock, 'content' | 'values'> {
    if (typeof shape !== 'string' && !('each' in shape)) return { content: this.read(body, shape, scope), values: {} };
    const values: Record<string, unknown> = {};
    if (shape === 'free') {
      this.#later.push(() => {
        for (const [name, value] of Object.entries(readFreeForm(body, scope, this.#evaluator))) {
          Object.defineProperty(values, name, { value, ...PLAIN_PROPERTY });
        }
      });
    } else {
      for (const { name, value } of body.attributes) {
        const read = this.#value(value, shape.each, scope);
        if (read !== undefined) Object.defineProperty(values, name, { value: read, ...PLAIN_PROPERTY });
      }
      for (const block of body.blocks) this.#reportBlockAmongValues(block);
    }
    return { content: EMPTY, values };
  }

  /** Blocks count as lists of objects, which are not valid here. */
  #reportBlockAmongValues(block: Block): void {
    this.#evaluator.report(
      openBraceOf(block),
      'Unsuitable value type',
      'Unsuitable value: string required, but have tuple',
    );
  }

  #hasLabels(block: Block, { labels: names = [] }: NestedShape): boolean {
    const { type, labels } = block;
    const extra = labels[names.length];
    const missing = names[labels.length];
    if (missing !== undefined) {
      const detail = `All ${type} blocks must have ${names.length} labels (${names.join(', ')}).`;
      this.#evaluator.report(openBraceOf(block), `Missing ${missing} for ${type}`, detail);
    } else if (extra !== undefined) {
      const detail =
        names.length === 0
          ? `No labels are expected for ${type} blocks.`
          : `Only ${names.length} labels (${names.join(', ')}) are expected for ${type} blocks.`;
      this.#evaluator.report(extra, `Extraneous label for ${type}`, detail);
    }
    return missing === undefined && extra === undefined;
  }

  #assertSingle(
    { source }: Body,
    blocks: readonly GivenBlock[],
    shape: BlockShape,
    values: ReadonlyMap<string, GivenValue>,
  ): void {
    if (blocks.length === 0) return;
    const seen = new Map<string, Span>();
    for (const { type, labels, span } of blocks) {
      if (shape.blocks[type]?.isRepeated === true) continue;
      const asArgument = values.get(type)?.span;
      const key = JSON.stringify([type, ...labels]);
      const before = seen.get(key);
      if (asArgument !== undefined) {
        const place = formatRange({ source, start: asArgument.start, end: asArgument.end });
        const detail = `${type} may not be defined more than once. Another definition is defined at ${place}.`;
        this.#evaluator.report(span, `Duplicate ${type} block`, detail);
      } else if (before !== undefined) {
        const quoted = [type, ...labels.map((label) => JSON.stringify(label))].join(' ');
        const place = formatRange({ source, start: before.start, end: before.end });
        const detail = `Only one ${[type, ...labels].join(' ')} block is allowed. Another was defined at ${place}.`;
        this.#evaluator.report(span, `Duplicate ${quoted} block`, detail);
      }
      seen.set(key, span);
    }
  }

  #reportUnknownArgument(attribute: Attribute, given: ReadonlySet<string>, shape: BlockShape): void {
    const { name } = attribute;
    const similar = similarName(
      name,
      Object.keys(shape.attributes).filter((each) => !given.has(each)),
    );
    const hint =
      similar !== undefined
        ? ` Did you mean ${JSON.stringify(similar)}?`
        : Object.hasOwn(shape.blocks, name)
          ? ` Did you mean to define a block of type ${JSON.stringify(name)}?`
          : '';
    const detail = `An argument named ${JSON.stringify(name)} is not expected here.${hint}`;
    this.#evaluator.report(nameOf(attribute), 'Unsupported argument', detail);
  }

  #reportUnknownBlock(block: Block, shape: BlockShape, values: ReadonlyMap<string, GivenValue>): void {
    const { type } = block;
    const similar = similarName(type, Object.keys(shape.blocks).toSorted());
    const hint =
      similar !== undefined
        ? ` Did you mean ${JSON.stringify(similar)}?`
        : Object.hasOwn(shape.attributes, type) && !values.has(type)
          ? ` Did you mean to define argument ${JSON.stringify(type)}? If so, use the equals sign to assign it a value.`
          : '';
    const detail = `Blocks of type ${JSON.stringify(type)} are not expected here.${hint}`;
    this.#evaluator.report(typeSpanOf(block), 'Unsupported block type', detail);
  }
}

const required = new WeakMap<BlockShape, readonly string[]>();

/** Names of the required arguments. */
function requiredIn(shape: BlockShape): readonly string[] {
  let names = required.get(shape);
  if (names === undefined) {
    names = Object.keys(shape.attributes).filter((name) => shape.attributes[name]?.isRequired === true);
    required.set(shape, names);
  }
  return names;
}

const EMPTY: BlockContent = { values: new Map(), blocks: [] };
/** Makes a key such as `__proto__` an ordinary property. */
const PLAIN_PROPERTY = { enumerable: true, configurable: true, writable: true };
