import { filterInvalid, readTokens, type FilterToken } from './filter-lexer.js';

/** Path to a value within a row, outermost name first. */
export type Selector = readonly string[];

export type FilterNode =
  | { readonly kind: 'and' | 'or'; readonly left: FilterNode; readonly right: FilterNode }
  | { readonly kind: 'not'; readonly node: FilterNode }
  | { readonly kind: 'empty' | 'nil'; readonly selector: Selector }
  | {
      readonly kind: 'any' | 'all';
      readonly selector: Selector;
      /** Names of each item in the body: of the value of a list or the key of a map, or of both key and value. */
      readonly names: readonly [string] | readonly [key: string, value: string];
      readonly body: FilterNode;
    }
  | { readonly kind: 'equal' | 'in' | 'matches'; readonly selector: Selector; readonly value: FilterValue };

export interface FilterValue {
  readonly text: string;
  readonly position: number;
}

const MAX_DEPTH = 100;
const OPERATOR_WORDS: ReadonlySet<string> = new Set(['in', 'not', 'is', 'contains', 'matches']);
const OPERATORS = '`==`, `!=`, `in`, `not in`, `contains`, `matches`, `is empty` or `is nil`';

/**
 * Parses a filter in the language of hashicorp/go-bexpr. `not` binds tighter than `and`, and `and` tighter than `or`.
 * @throws FILTER_INVALID naming line and column
 */
export function parseFilter(expression: string): FilterNode {
  return new Parser(expression).parse();
}

class Parser {
  readonly #expression: string;
  readonly #tokens: readonly FilterToken[];
  #at = 0;
  #depth = 0;

  constructor(expression: string) {
    this.#expression = expression;
    this.#tokens = readTokens(expression);
  }

  parse(): FilterNode {
    const node = this.#parseOr();
    if (this.#next.kind !== 'end') throw this.#error('expected the end of the expression');
    return node;
  }

  get #next(): FilterToken {
    return this.#tokens[this.#at] as FilterToken;
  }

  #parseOr(): FilterNode {
    let left = this.#parseAnd();
    while (this.#takeWord('or')) left = { kind: 'or', left, right: this.#parseAnd() };
    return left;
  }

  #parseAnd(): FilterNode {
    let left = this.#parseNot();
    while (this.#takeWord('and')) left = { kind: 'and', left, right: this.#parseNot() };
    return left;
  }

  #parseNot(): FilterNode {
    // `not` is a field's name if an operator follows it.
    if (!this.#isNegation()) return this.#parseGroup();
    this.#at += 1;
    return this.#parseDeeper(() => ({ kind: 'not', node: this.#parseNot() }));
  }

  #isNegation(): boolean {
    if (!isWord(this.#next, 'not')) return false;
    const after = this.#tokens[this.#at + 1];
    return after?.kind !== 'symbol' || after.text === '(';
  }

  #parseGroup(): FilterNode {
    if (!this.#takeSymbol('(')) return this.#parseMatch();
    const node = this.#parseDeeper(() => this.#parseOr());
    if (!this.#takeSymbol(')')) throw this.#error('expected a closing parenthesis');
    return node;
  }

  #parseMatch(): FilterNode {
    const quantifier = this.#parseQuantifier();
    if (quantifier !== undefined) return this.#parseItems(quantifier);
    const first = this.#parseOperand();
    const { kind, isNegated } = this.#parseOperator();
    const negate = (node: FilterNode): FilterNode => (isNegated ? { kind: 'not', node } : node);
    if (kind === 'empty' || kind === 'nil') return negate({ kind, selector: this.#selectorOf(first) });
    const second = this.#parseOperand();
    // `x in Field` and `Field contains x` are equivalent.
    if (kind === 'in') return negate({ kind, selector: this.#selectorOf(second), value: first.value });
    const selector = this.#selectorOf(first);
    return negate({ kind: kind === 'contains' ? 'in' : kind, selector, value: second.value });
  }

  /** `any` and `all` are names of fields if an operator follows them. */
  #parseQuantifier(): 'any' | 'all' | undefined {
    const kind = (['any', 'all'] as const).find((word) => isWord(this.#next, word));
    const after = this.#tokens[this.#at + 1];
    const isField = after?.kind === 'text' || (after?.kind === 'word' && !OPERATOR_WORDS.has(after.text));
    return isField ? kind : undefined;
  }

  /** `any List as item { … }`, `all Map as key, value { … }` */
  #parseItems(kind: 'any' | 'all'): FilterNode {
    this.#at += 1;
    const selector = this.#selectorOf(this.#parseOperand());
    if (!this.#takeWord('as')) throw this.#error(`expected \`as\` after the field of \`${kind}\``);
    const first = this.#parseName();
    const names = this.#takeSymbol(',') ? ([first, this.#parseName()] as const) : ([first] as const);
    if (names[0] === names[1] && first !== '_') throw this.#error('key and value have the same name');
    if (!this.#takeSymbol('{')) throw this.#error('expected an opening brace');
    const body = this.#parseDeeper(() => this.#parseOr());
    if (!this.#takeSymbol('}')) throw this.#error('expected a closing brace');
    return { kind, selector, names, body };
  }

  #parseName(): string {
    const { kind, text } = this.#next;
    if (kind !== 'word') throw this.#error('expected a variable name');
    this.#at += 1;
    return text;
  }

  #parseOperator(): {
    readonly kind: 'equal' | 'in' | 'contains' | 'matches' | 'empty' | 'nil';
    readonly isNegated: boolean;
  } {
    if (this.#takeSymbol('==')) return { kind: 'equal', isNegated: false };
    if (this.#takeSymbol('!=')) return { kind: 'equal', isNegated: true };
    if (this.#takeWord('is')) {
      const isNegated = this.#takeWord('not');
      for (const kind of ['empty', 'nil'] as const) if (this.#takeWord(kind)) return { kind, isNegated };
      throw this.#error('expected `empty` or `nil` after `is`');
    }
    const isNegated = this.#takeWord('not');
    for (const kind of ['in', 'contains', 'matches'] as const) if (this.#takeWord(kind)) return { kind, isNegated };
    throw this.#error(`expected an operator: ${OPERATORS}`);
  }

  /** A selector, a value, or a string that may be either, depending on the operator. */
  #parseOperand(): { readonly value: FilterValue; readonly selector: Selector | undefined; readonly position: number } {
    const token = this.#next;
    const { position, text, kind } = token;
    if (kind === 'end' || kind === 'symbol') throw this.#error('expected a field or a value');
    this.#at += 1;
    if (kind === 'number') return { value: { text, position }, selector: undefined, position };
    if (kind === 'text') return { value: { text, position }, selector: pointerOf(text), position };
    const selector = [text];
    while (
      !this.#next.isSpaced &&
      this.#next.kind === 'symbol' &&
      (this.#next.text === '.' || this.#next.text === '[')
    ) {
      const isIndex = this.#next.text === '[';
      this.#at += 1;
      const part = this.#next;
      const isPart = isIndex ? part.kind === 'text' : part.kind === 'word' || part.kind === 'number';
      if (!isPart) throw this.#error(isIndex ? 'expected a quoted name in brackets' : 'expected a name after the dot');
      this.#at += 1;
      // In `a.1.2`, the lexer reads `1.2` as one number.
      selector.push(...(part.kind === 'number' ? part.text.split('.') : [part.text]));
      if (isIndex && !this.#takeSymbol(']')) throw this.#error('expected a closing bracket');
    }
    // As a value, it is the text as written.
    const last = this.#tokens[this.#at - 1] as FilterToken;
    const value = { text: this.#expression.slice(position, last.position + last.text.length), position };
    return { value, selector, position };
  }

  #selectorOf({
    selector,
    position,
  }: {
    readonly selector: Selector | undefined;
    readonly position: number;
  }): Selector {
    if (selector === undefined) throw filterInvalid(this.#expression, position, 'expected a field, found a value');
    return selector;
  }

  #parseDeeper(read: () => FilterNode): FilterNode {
    if ((this.#depth += 1) > MAX_DEPTH) throw this.#error(`nested more than ${MAX_DEPTH} levels deep`);
    const node = read();
    this.#depth -= 1;
    return node;
  }

  #takeWord(word: string): boolean {
    const isThere = isWord(this.#next, word);
    if (isThere) this.#at += 1;
    return isThere;
  }

  #takeSymbol(symbol: string): boolean {
    const isThere = this.#next.kind === 'symbol' && this.#next.text === symbol;
    if (isThere) this.#at += 1;
    return isThere;
  }

  #error(reason: string) {
    return filterInvalid(this.#expression, this.#next.position, reason);
  }
}

const isWord = ({ kind, text }: FilterToken, word: string): boolean => kind === 'word' && text === word;

/** A quoted string that starts with a slash may also be a selector, as a JSON pointer. */
function pointerOf(text: string): Selector | undefined {
  if (!/^(\/[^/]+)+$/.test(text)) return undefined;
  return text
    .slice(1)
    .split('/')
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
}
