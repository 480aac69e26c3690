import { SourceText, type DecodedText } from '../source/source-text.js';
import { ExpressionParser } from '../syntax/expression-parser.js';
import type { Expression } from '../syntax/nodes.js';
import { TokenReader } from '../syntax/token-reader.js';
import { parseNumber } from '../values/big-float.js';
import { FALSE, NULL, number, text, TRUE } from '../values/value.js';
import type { JsonNode, JsonText } from './json-tree.js';

const HAS_TEMPLATE = /[$%]\{/;

/** Converts JSON values to expressions: strings are templates, and everything else is a literal. */
export class JsonExpressions {
  /** The source, followed by decoded copies of strings that contain both escapes and templates. */
  readonly source: SourceText;
  readonly #offsets: ReadonlyMap<JsonText, number>;

  constructor(given: SourceText, tree: JsonNode) {
    const texts = templatesIn(tree, given);
    const decoded = texts.map(({ text: value, start }): DecodedText => ({ text: value, start: start + 1 }));
    this.source = new SourceText(given.name, given.text, decoded);
    const { decodedOffsets } = this.source;
    this.#offsets = new Map(texts.map((node, index) => [node, decodedOffsets[index] ?? 0]));
  }

  of(node: JsonNode): Expression {
    const { start, end } = node;
    switch (node.kind) {
      case 'text':
        return this.#text(node);
      case 'number': {
        const value = parseNumber(node.digits);
        return { kind: 'literal', value: value === undefined ? NULL : number(value), start, end };
      }
      case 'word':
        return {
          kind: 'literal',
          value: node.word === 'null' ? NULL : node.word === 'true' ? TRUE : FALSE,
          start,
          end,
        };
      case 'array':
        return { kind: 'tuple', items: node.items.map((item) => this.of(item)), start, end };
      case 'object': {
        const items = node.members.map(({ key, value }) => ({ key: this.of(key), value: this.of(value) }));
        // In parentheses, because a JSON object is never the block that an HCL object may stand for.
        return { kind: 'parentheses', inner: { kind: 'object', items, start, end }, start, end };
      }
    }
  }

  #text(node: JsonText): Expression {
    const { start, end } = node;
    if (!HAS_TEMPLATE.test(node.text)) return { kind: 'literal', value: text(node.text), isQuoted: true, start, end };
    const from = this.#offsets.get(node) ?? start + 1;
    const reader = new TokenReader(this.source);
    return { ...new ExpressionParser(reader).templates.between(from, from + node.text.length), start, end };
  }
}

/** Strings with templates whose escapes must be decoded before parsing. */
function templatesIn(node: JsonNode, source: SourceText): readonly JsonText[] {
  switch (node.kind) {
    case 'text':
      return HAS_TEMPLATE.test(node.text) && source.text.slice(node.start, node.end).includes('\\') ? [node] : [];
    case 'array':
      return node.items.flatMap((item) => templatesIn(item, source));
    case 'object':
      return node.members.flatMap(({ key, value }) => [...templatesIn(key, source), ...templatesIn(value, source)]);
    default:
      return [];
  }
}
