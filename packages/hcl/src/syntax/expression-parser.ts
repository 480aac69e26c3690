import { parseNumber } from '../values/big-float.js';
import { FALSE, NULL, number as numberValue, text as textValue, TRUE } from '../values/value.js';
import { BudgetError } from '../evaluation/budget.js';
import {
  rootOf,
  type BinaryOperator,
  type Call,
  type Expression,
  type ForExpression,
  type Index,
  type ObjectConstructor,
  type Span,
  type Splat,
} from './nodes.js';
import type { TokenKind } from './scanner.js';
import { TemplateParser } from './template-parser.js';
import { SyntaxProblem, TooComplexError, type TokenReader } from './token-reader.js';

/** Precedence of binary operators. */
const BINDING = new Map<TokenKind, number>([
  ['||', 1],
  ['&&', 2],
  ...(['==', '!='] as const).map((operator) => [operator, 3] as const),
  ...(['<', '<=', '>', '>='] as const).map((operator) => [operator, 4] as const),
  ...(['+', '-'] as const).map((operator) => [operator, 5] as const),
  ...(['*', '/', '%'] as const).map((operator) => [operator, 6] as const),
]);
/** Maximum length of a chain of operators, conditions or accesses. */
const MAX_CHAIN = 1_000;

/** Parses an expression that starts at the current token, and stops at the first token after it. */
export class ExpressionParser {
  readonly #reader: TokenReader;
  readonly #templates: TemplateParser;
  #chain = 0;

  constructor(reader: TokenReader) {
    this.#reader = reader;
    this.#templates = new TemplateParser(reader, () => this.parse());
  }

  get templates(): TemplateParser {
    return this.#templates;
  }

  parse(): Expression {
    const condition = this.#parseBinary(1);
    const reader = this.#reader;
    if (!reader.at('?')) return condition;
    this.#lengthenChain();
    reader.take();
    const whenTrue = this.parse();
    if (!reader.at(':')) {
      throw reader.unexpected(
        'Missing false expression in conditional',
        'The conditional operator (...?...:...) requires a false expression, delimited by a colon.',
      );
    }
    reader.take();
    const whenFalse = this.parse();
    this.#chain -= 1;
    return { kind: 'conditional', condition, whenTrue, whenFalse, start: condition.start, end: whenFalse.end };
  }

  #parseBinary(least: number): Expression {
    let left = this.#parseUnary();
    let length = 0;
    for (;;) {
      const operator = this.#reader.kind;
      const binding = BINDING.get(operator);
      if (binding === undefined || binding < least) break;
      this.#lengthenChain();
      length += 1;
      this.#reader.take();
      const right = this.#parseBinary(binding + 1);
      left = { kind: 'binary', operator: operator as BinaryOperator, left, right, start: left.start, end: right.end };
    }
    this.#chain -= length;
    return left;
  }

  #parseUnary(): Expression {
    const reader = this.#reader;
    const { kind } = reader;
    if (kind !== '!' && kind !== '-') return this.#parseSteps(this.#parsePrimary());
    this.#lengthenChain();
    const { start } = reader.take();
    const operand = this.#parseUnary();
    this.#chain -= 1;
    return { kind: 'unary', operator: kind, operand, start, end: operand.end };
  }

  /** Reads `.name`, `[key]` and splats after an expression. */
  #parseSteps(first: Expression): Expression {
    const reader = this.#reader;
    let target = first;
    let length = 0;
    for (;;) {
      if (reader.at('.')) target = this.#parseDotted(target);
      else if (reader.at('[')) target = this.#parseBracketed(target);
      else break;
      this.#lengthenChain();
      length += 1;
    }
    this.#chain -= length;
    return target;
  }

  #parseDotted(target: Expression): Expression {
    const reader = this.#reader;
    const dot = reader.take();
    const { kind, scanner } = reader;
    if (kind === '*') {
      const star = reader.take();
      return this.#parseSplat(target, { start: dot.start, end: star.end }, false);
    }
    const name = scanner.word;
    if (kind === 'number') {
      // In `list.0.1`, the scanner reads `0.1` as one number.
      const parts = name.split('.');
      const span = reader.take();
      let result = target;
      let at = span.start;
      for (const part of parts) {
        const step = { start: at - 1, end: at + part.length };
        const key = this.#parseNumber(part, { start: at, end: step.end });
        result = { kind: 'index', target: result, key, step, root: rootOf(result), start: target.start, end: step.end };
        at = step.end + 1;
      }
      return result;
    }
    if (kind !== 'identifier') {
      throw reader.unexpected('Invalid attribute name', 'An attribute name is required after a dot.');
    }
    const { end } = reader.take();
    const step = { start: dot.start, end };
    return { kind: 'attribute', target, name, step, root: rootOf(target), start: target.start, end };
  }

  #parseBracketed(target: Expression): Expression {
    const reader = this.#reader;
    const { start } = reader.span;
    let end = 0;
    let key: Expression | undefined;
    reader.inside(true, () => {
      if (reader.at('*')) reader.take();
      else key = this.parse();
      if (!reader.at(']')) {
        throw reader.unexpected(
          'Missing close bracket on index',
          'The index operator must end with a closing bracket ("]").',
        );
      }
      ({ end } = reader.span);
    });
    const step = { start, end };
    if (key === undefined) return this.#parseSplat(target, step, true);
    return this.#parseIndex(target, key, step);
  }

  #parseIndex(target: Expression, key: Expression, step: Span): Index {
    const isLiteral = key.kind === 'literal';
    return {
      kind: 'index',
      target,
      key,
      step,
      root: isLiteral ? rootOf(target) : undefined,
      start: target.start,
      end: step.end,
    };
  }

  /** @param takesIndexes - whether subsequent `[key]` accesses also apply to each element */
  #parseSplat(target: Expression, step: Span, takesIndexes: boolean): Splat {
    const reader = this.#reader;
    const steps: Splat['steps'][number][] = [];
    let { end } = step;
    // This placeholder for the element is never used: only the last access of each result is kept.
    const element: Expression = { kind: 'variable', name: '', start: step.end, end: step.end };
    const goesOn = (): boolean => reader.at('.') || (takesIndexes && reader.at('['));
    while (goesOn()) {
      this.#lengthenChain();
      const found = reader.at('.') ? this.#parseDotted(element) : this.#parseBracketed(element);
      ({ end } = found);
      if (found.kind === 'attribute') steps.push({ kind: 'attribute', name: found.name, step: found.step });
      else if (found.kind === 'index') steps.push({ kind: 'index', key: found.key, step: found.step });
      else {
        throw new SyntaxProblem(
          reader.problem(
            found,
            'Nested splat expression not allowed',
            'A splat expression cannot be nested in another one.',
          ),
        );
      }
    }
    this.#chain -= steps.length;
    return { kind: 'splat', target, steps, step, start: target.start, end };
  }

  #parsePrimary(): Expression {
    const reader = this.#reader;
    switch (reader.kind) {
      case 'number': {
        const { word } = reader.scanner;
        return this.#parseNumber(word, reader.take());
      }
      case 'quote':
        return this.#parseNested(() => this.#templates.quoted());
      case 'heredoc':
        return this.#parseNested(() => this.#templates.heredoc());
      case 'identifier':
        return this.#parseNamed();
      case '(':
        return this.#parseParentheses();
      case '[':
        return this.#parseTuple();
      case '{':
        return this.#parseObject();
      default:
        throw reader.unexpected(
          'Invalid expression',
          'Expected the start of an expression, but found an invalid expression token.',
        );
    }
  }

  #parseNested<T>(parse: () => T): T {
    this.#reader.enter();
    const result = parse();
    this.#reader.leave();
    return result;
  }

  #parseNumber(word: string, span: Span): Expression {
    try {
      const value = parseNumber(word);
      if (value !== undefined) return { kind: 'literal', value: numberValue(value), ...span };
    } catch (error) {
      if (!(error instanceof BudgetError)) throw error;
      throw new SyntaxProblem(this.#reader.problem(span, 'Too complex', error.message));
    }
    throw new SyntaxProblem(
      this.#reader.problem(span, 'Invalid number literal', 'Failed to recognize the value of this number literal.'),
    );
  }

  #parseNamed(): Expression {
    const reader = this.#reader;
    const name = reader.scanner.word;
    const span = reader.take();
    if (reader.at('(') || reader.at('::')) return this.#parseCall(name, span);
    switch (name) {
      case 'true':
        return { kind: 'literal', value: TRUE, ...span };
      case 'false':
        return { kind: 'literal', value: FALSE, ...span };
      case 'null':
        return { kind: 'literal', value: NULL, ...span };
      default:
        return { kind: 'variable', name, ...span };
    }
  }

  #parseCall(first: string, firstSpan: Span): Call {
    const reader = this.#reader;
    let name = first;
    let { end } = firstSpan;
    while (reader.takeIf('::')) {
      if (!reader.at('identifier')) {
        throw reader.unexpected('Missing function name', 'A function name is required after "::".');
      }
      name += `::${reader.scanner.word}`;
      ({ end } = reader.take());
    }
    if (!reader.at('(')) {
      throw reader.unexpected(
        'Missing open parenthesis',
        'A function name must be followed by its arguments in parentheses.',
      );
    }
    const openParenthesis = reader.span;
    const args: Expression[] = [];
    let expandsLast = false;
    let closeParenthesis = openParenthesis;
    reader.inside(true, () => {
      while (!reader.at(')')) {
        args.push(this.parse());
        if (reader.takeIf('...')) {
          expandsLast = true;
          if (reader.at(')')) break;
          throw reader.unexpected(
            'Missing closing parenthesis',
            'An expanded function argument (with ...) must be immediately followed by closing parentheses.',
          );
        }
        if (!reader.takeIf(',') && !reader.at(')')) {
          throw reader.unexpected(
            'Missing argument separator',
            'A comma is required to separate each function argument from the next.',
          );
        }
      }
      closeParenthesis = reader.span;
    });
    return {
      kind: 'call',
      name,
      nameSpan: { start: firstSpan.start, end },
      openParenthesis,
      closeParenthesis,
      args,
      expandsLast,
      start: firstSpan.start,
      end: closeParenthesis.end,
    };
  }

  #parseParentheses(): Expression {
    const reader = this.#reader;
    const { start } = reader.span;
    let end = 0;
    const inner = reader.inside(true, () => {
      const found = this.parse();
      if (!reader.at(')')) {
        throw reader.unexpected(
          'Unbalanced parentheses',
          'Expected a closing parenthesis to terminate the expression.',
        );
      }
      ({ end } = reader.span);
      return found;
    });
    return { kind: 'parentheses', inner, start, end };
  }

  #parseTuple(): Expression {
    const reader = this.#reader;
    const { start } = reader.span;
    let end = 0;
    const found = reader.inside(true, (): ForExpression | readonly Expression[] => {
      const loop = this.#isFor() ? this.#parseFor(start, ']') : undefined;
      if (loop !== undefined) return loop;
      const items: Expression[] = [];
      while (!reader.at(']')) {
        items.push(this.parse());
        if (!reader.takeIf(',') && !reader.at(']')) {
          throw reader.at('end')
            ? this.#unterminated(start, 'Unterminated tuple constructor expression', 'tuple constructor')
            : reader.unexpected('Missing item separator', 'Expected a comma to mark the beginning of the next item.');
        }
      }
      ({ end } = reader.span);
      return items;
    });
    return 'kind' in found ? found : { kind: 'tuple', items: found, start, end };
  }

  #unterminated(start: number, summary: string, what: string): SyntaxProblem {
    const detail = `There is no corresponding closing bracket before the end of the file. This may be caused by incorrect bracket nesting elsewhere in this file, in or after this ${what}.`;
    return new SyntaxProblem(this.#reader.problem({ start, end: start + 1 }, summary, detail));
  }

  #parseObject(): Expression {
    const reader = this.#reader;
    const { start } = reader.span;
    let end = 0;
    const found = reader.inside(false, (): ForExpression | ObjectConstructor['items'] => {
      reader.skipNewlines();
      const loop = this.#isFor() ? this.#parseFor(start, '}') : undefined;
      if (loop !== undefined) return loop;
      const items: ObjectConstructor['items'][number][] = [];
      while (!reader.at('}')) {
        items.push(this.#parseItem(start));
        const isSeparated = reader.takeIf(',') || reader.at('newline');
        if (!isSeparated && !reader.at('}')) {
          throw reader.at('end')
            ? this.#unterminated(start, 'Unterminated object constructor expression', 'object constructor')
            : reader.unexpected(
                'Missing attribute separator',
                'Expected a newline or comma to mark the beginning of the next attribute.',
              );
        }
        reader.skipNewlines();
      }
      ({ end } = reader.span);
      return items;
    });
    return 'kind' in found ? found : { kind: 'object', items: found, start, end };
  }

  #parseItem(objectStart: number): ObjectConstructor['items'][number] {
    const reader = this.#reader;
    if (reader.at('end')) {
      throw this.#unterminated(objectStart, 'Unterminated object constructor expression', 'object constructor');
    }
    const key = this.#parseKey(this.parse());
    if (!reader.at('=') && !reader.at(':')) {
      throw reader.at('newline') || reader.at(',') || reader.at('}')
        ? new SyntaxProblem(
            reader.problem(
              reader.span,
              'Missing attribute value',
              'Expected an attribute value, introduced by an equals sign ("=").',
            ),
          )
        : reader.unexpected(
            'Missing key/value separator',
            'Expected an equals sign ("=") to mark the beginning of the attribute value.',
          );
    }
    reader.take();
    return { key, value: this.parse() };
  }

  /** A bare name or number used as a key stands for itself. */
  #parseKey(key: Expression): Expression {
    const { source } = this.#reader;
    const span = { start: key.start, end: key.end };
    if (key.kind === 'variable') return { kind: 'literal', value: textValue(key.name), ...span };
    if (key.kind === 'literal' && key.value.kind !== 'text') {
      return { kind: 'literal', value: textValue(source.text.slice(key.start, key.end)), ...span };
    }
    return key;
  }

  #isFor(): boolean {
    return this.#reader.atWord('for');
  }

  /** Parses `for … ]` or `for … }` without consuming the closing bracket. */
  #parseFor(start: number, closing: ']' | '}'): ForExpression {
    const reader = this.#reader;
    const { scanner } = reader;
    scanner.skipsNewlines = true;
    reader.take();
    const first = this.#parseForName();
    const second = reader.takeIf(',') ? this.#parseForName() : undefined;
    if (!reader.atWord('in')) {
      throw reader.unexpected(
        "Invalid 'for' expression",
        "For expression requires the 'in' keyword after its name declarations.",
      );
    }
    reader.take();
    const collection = this.parse();
    if (!reader.takeIf(':')) {
      throw reader.unexpected(
        "Invalid 'for' expression",
        'For expression requires a colon after the collection expression.',
      );
    }
    const result = this.parse();
    let key: Expression | undefined;
    let value = result;
    if (reader.at('=>')) {
      if (closing === ']') {
        throw reader.unexpected("Invalid 'for' expression", 'Key expression is not valid when building a tuple.');
      }
      reader.take();
      key = result;
      value = this.parse();
    } else if (closing === '}') {
      throw reader.unexpected("Invalid 'for' expression", 'Key expression is required when building an object.');
    }
    const groups = closing === '}' && reader.takeIf('...');
    let condition: Expression | undefined;
    if (reader.atWord('if')) {
      reader.take();
      condition = this.parse();
    }
    if (!reader.at(closing)) {
      throw reader.unexpected("Invalid 'for' expression", `Extra characters after the end of the 'for' expression.`);
    }
    const [keyName, itemName] = second === undefined ? [undefined, first] : [first, second];
    return { kind: 'for', keyName, itemName, collection, key, value, condition, groups, start, end: reader.span.end };
  }

  #parseForName(): string {
    const reader = this.#reader;
    if (!reader.at('identifier')) {
      throw reader.unexpected("Invalid 'for' expression", "For expression requires variable name after 'for'.");
    }
    const name = reader.scanner.word;
    reader.take();
    return name;
  }

  #lengthenChain(): void {
    this.#chain += 1;
    if (this.#chain <= MAX_CHAIN) return;
    const { span } = this.#reader;
    throw new TooComplexError(
      this.#reader.problem(
        span,
        'Too complex',
        `An expression has more than ${MAX_CHAIN} chained operators or accesses.`,
      ),
    );
  }
}
