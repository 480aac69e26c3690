import type { Evaluator } from '../evaluation/evaluator.js';
import { pairsOf } from '../evaluation/pairs.js';
import type { Scope } from '../evaluation/scope.js';
import { nameOf, openBraceOf, type Attribute, type Block, type Body, type Label } from '../syntax/nodes.js';
import { placeOf } from '../syntax/place-of.js';
import { ConversionError, convert } from '../values/convert.js';
import { TEXT } from '../values/type.js';
import { object, type Value } from '../values/value.js';
import type { BlockShape } from './block-shape.js';

/** A block with the names that it can use. */
interface ScopedBlock {
  readonly block: Block;
  readonly scope: Scope;
}

/** The blocks of a body, with `dynamic` blocks replaced by the blocks that they generate. */
export function expandDynamic(
  body: Body,
  shape: BlockShape,
  scope: Scope,
  evaluator: Evaluator,
): readonly ScopedBlock[] {
  return body.blocks.flatMap((block): readonly ScopedBlock[] =>
    block.type === 'dynamic' && !Object.hasOwn(shape.blocks, 'dynamic')
      ? expand(block, shape, scope, evaluator)
      : [{ block, scope }],
  );
}

const KEYS = ['for_each', 'iterator', 'labels'];

function expand(block: Block, shape: BlockShape, scope: Scope, evaluator: Evaluator): readonly ScopedBlock[] {
  const { labels, body } = block;
  const [type, extra] = labels;
  if (type === undefined) {
    evaluator.report(openBraceOf(block), 'Missing type for dynamic', 'All dynamic blocks must have 1 labels (type).');
    return [];
  }
  if (extra !== undefined) {
    evaluator.report(extra, 'Extraneous label for dynamic', 'Only 1 labels (type) are expected for dynamic blocks.');
    return [];
  }
  const expected = Object.hasOwn(shape.blocks, type.text) ? shape.blocks[type.text] : undefined;
  if (expected === undefined) {
    const detail = `Blocks of type ${JSON.stringify(type.text)} are not expected here.`;
    evaluator.report(type, 'Unsupported block type', detail);
    return [];
  }
  const [forEach, iterator, labelList] = KEYS.map((key) => body.attributes.find(({ name }) => name === key));
  const unknownKey = body.attributes.find(({ name }) => !KEYS.includes(name));
  const missing =
    forEach === undefined
      ? 'for_each'
      : expected.labels !== undefined && labelList === undefined
        ? 'labels'
        : undefined;
  if (missing !== undefined) {
    const detail = `The argument ${JSON.stringify(missing)} is required, but no definition was found.`;
    evaluator.report({ start: body.start, end: body.start }, 'Missing required argument', detail);
    return [];
  }
  if (unknownKey !== undefined) {
    const detail = `An argument named ${JSON.stringify(unknownKey.name)} is not expected here.`;
    evaluator.report(nameOf(unknownKey), 'Unsupported argument', detail);
  }
  const content = body.blocks.find((each) => each.type === 'content');
  if (content === undefined) {
    evaluator.report(
      { start: body.start, end: body.start },
      'Missing dynamic content block',
      'A dynamic block must have a nested block of type "content" to describe the body of each generated block.',
    );
    return [];
  }
  const name = iteratorName(iterator, type, evaluator);
  const pairs = forEach === undefined ? [] : elementsOf(forEach, scope, evaluator);
  return pairs.flatMap(([key, value]): readonly ScopedBlock[] => {
    evaluator.options.budget.takeDynamicBlock();
    const inner = scope.with([
      [
        name,
        object([
          ['key', key],
          ['value', value],
        ]),
      ],
    ]);
    const found = labelList === undefined ? [] : labelsOf(labelList, inner, evaluator);
    if (found === undefined) return [];
    return [
      { block: { ...content, type: type.text, typeEnd: type.end, labels: found, start: type.start }, scope: inner },
    ];
  });
}

function iteratorName(iterator: Attribute | undefined, type: Label, evaluator: Evaluator): string {
  if (iterator === undefined) return type.text;
  if (iterator.value.kind === 'variable') return iterator.value.name;
  evaluator.report(
    iterator.value,
    'Invalid expression',
    'A single static variable reference is required: only attribute access and indexing with constant keys. No calculations, function calls, template expressions, etc are allowed here.',
  );
  return type.text;
}

function elementsOf({ value }: Attribute, scope: Scope, evaluator: Evaluator): readonly (readonly [Value, Value])[] {
  const collection = evaluator.evaluate(value, scope);
  if (collection.kind === 'unknown') return [];
  const summary = 'Invalid dynamic for_each value';
  if (collection.kind === 'null') {
    evaluator.report(value, summary, 'Cannot use a null value in for_each.');
    return [];
  }
  const pairs = pairsOf(collection);
  if (pairs !== undefined) return pairs;
  evaluator.report(value, summary, 'Cannot use a value of this type in for_each. An iterable collection is required.');
  return [];
}

/** Labels of a generated block; `undefined` if they are invalid. */
function labelsOf({ value }: Attribute, scope: Scope, evaluator: Evaluator): readonly Label[] | undefined {
  const list = evaluator.evaluate(value, scope);
  if (list.kind === 'unknown') return undefined;
  const items = 'items' in list ? list.items : undefined;
  const labels = items?.map((item): Label | undefined => {
    try {
      const text = convert(item, TEXT);
      return text.kind === 'text' ? { text: text.text, start: value.start, end: value.end } : undefined;
    } catch (error) {
      if (!(error instanceof ConversionError)) throw error;
      return undefined;
    }
  });
  const complete = labels?.filter((label) => label !== undefined);
  if (complete !== undefined && complete.length === labels?.length) return complete;
  evaluator.report(placeOf(value), 'Invalid dynamic block label', 'The labels must be a list of strings.');
  return undefined;
}
