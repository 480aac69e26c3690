import { DiagnosticError, errorAt, type Diagnostic } from '../diagnostics/diagnostic.js';
import { similarName } from '../evaluation/suggestion.js';
import type { BlockShape, ContentShape, NestedShape } from '../reading/block-shape.js';
import type { SourceText } from '../source/source-text.js';
import type { Attribute, Block, Body, Label } from '../syntax/nodes.js';
import type { ParsedBody } from '../syntax/body-parser.js';
import { JsonExpressions } from './json-expressions.js';
import { parseJson, type JsonMember, type JsonNode } from './json-tree.js';

/**
 * Reads HCL in its JSON form: blocks are objects, their labels are the keys of surrounding objects, and a list stands
 * for several blocks. Only the shape distinguishes blocks from arguments.
 */
export function parseJsonBody(given: SourceText, shape: ContentShape): ParsedBody {
  try {
    const tree = parseJson(given);
    const expressions = new JsonExpressions(given, tree);
    return new JsonBodyReader(expressions).read(tree, shape);
  } catch (error) {
    if (!(error instanceof DiagnosticError)) throw error;
    const body = { source: given, attributes: [], blocks: [], start: 0, end: 0 };
    return { body, diagnostics: [error.diagnostic] };
  }
}

class JsonBodyReader {
  readonly #expressions: JsonExpressions;
  readonly #source: SourceText;
  readonly #diagnostics: Diagnostic[] = [];

  constructor(expressions: JsonExpressions) {
    this.#expressions = expressions;
    this.#source = expressions.source;
  }

  read(tree: JsonNode, shape: ContentShape): ParsedBody {
    return { body: this.#body(tree, shape), diagnostics: this.#diagnostics };
  }

  #body(node: JsonNode, shape: ContentShape): Body {
    const attributes: Attribute[] = [];
    const blocks: Block[] = [];
    for (const member of this.#members(node)) {
      const { key, value } = member;
      if (key.text === '//') continue;
      if (!hasNames(shape) || Object.hasOwn(shape.attributes, key.text)) {
        attributes.push({
          name: key.text,
          nameEnd: key.end,
          value: this.#expressions.of(value),
          start: key.start,
          end: value.end,
        });
        continue;
      }
      const nested = nestedShape(key.text, shape);
      if (nested === undefined) this.#reportUnknown(member, shape);
      else blocks.push(...this.#blocks(member, value, nested, []));
    }
    return { source: this.#source, attributes, blocks, start: node.start, end: node.end };
  }

  /** Members of an object, or of all objects in a list. */
  #members(node: JsonNode): readonly JsonMember[] {
    if (node.kind === 'object') return node.members;
    if (node.kind === 'array') return node.items.flatMap((item) => this.#members(item));
    this.#report(
      node,
      'Incorrect JSON value type',
      'A JSON object is required here, to represent the content of a block.',
    );
    return [];
  }

  #blocks(member: JsonMember, value: JsonNode, nested: NestedShape, labels: readonly Label[]): readonly Block[] {
    const { key } = member;
    if (labels.length < (nested.labels?.length ?? 0)) {
      return this.#members(value).flatMap((inner) =>
        this.#blocks(member, inner.value, nested, [
          ...labels,
          { text: inner.key.text, start: inner.key.start, end: inner.key.end },
        ]),
      );
    }
    if (value.kind === 'word' && value.word === 'null') return [];
    const contents = value.kind === 'array' ? value.items : [value];
    return contents.map((content) => ({
      type: key.text,
      typeEnd: key.end,
      labels,
      body: this.#body(content, nested.shape),
      start: key.start,
      end: content.end,
    }));
  }

  #reportUnknown({ key }: JsonMember, shape: BlockShape): void {
    const similar = similarName(key.text, [...Object.keys(shape.attributes), ...Object.keys(shape.blocks)]);
    const hint = similar === undefined ? '' : ` Did you mean ${JSON.stringify(similar)}?`;
    const detail = `No argument or block type is named ${JSON.stringify(key.text)}.${hint}`;
    this.#report(key, 'Extraneous JSON object property', detail);
  }

  #report({ start, end }: { readonly start: number; readonly end: number }, summary: string, detail: string): void {
    this.#diagnostics.push(errorAt({ source: this.#source, start, end }, summary, detail));
  }
}

const hasNames = (shape: ContentShape): shape is BlockShape => typeof shape !== 'string' && !('each' in shape);

function nestedShape(type: string, shape: BlockShape): NestedShape | undefined {
  if (Object.hasOwn(shape.blocks, type)) return shape.blocks[type];
  return type === 'dynamic' ? dynamicShape(shape) : undefined;
}

/**
 * The label of a `dynamic` block is the type of the generated blocks. Its content may have everything that any of these
 * types may have.
 */
function dynamicShape(shape: BlockShape): NestedShape {
  const any = { read: () => undefined };
  const contents = Object.values(shape.blocks).map((nested) => nested.shape);
  const shapes = contents.filter(hasNames);
  const content: BlockShape = {
    attributes: Object.assign({}, ...shapes.map(({ attributes }) => attributes)) as BlockShape['attributes'],
    blocks: Object.assign({}, ...shapes.map(({ blocks }) => blocks)) as BlockShape['blocks'],
  };
  return {
    labels: ['type'],
    isRepeated: true,
    shape: { attributes: { for_each: any, iterator: any, labels: any }, blocks: { content: { shape: content } } },
  };
}
