import { similarName } from '../evaluation/suggestion.js';
import { text as textValue } from '../values/value.js';
import type { Expression, Literal, Span, Template } from './nodes.js';
import { flushIndentation, structureOf, trimItems, type TemplateItem } from './template-structure.js';
import { SyntaxProblem, type TokenReader } from './token-reader.js';

/** Where the current string ends. */
interface Ending {
  /** Offset of the first character after the string, or `undefined` if the string continues. */
  at(offset: number): number | undefined;
  /** For a heredoc: returns the offset after it, for an offset within it. */
  readonly after?: (offset: number) => number;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\' };
/** Part of a quoted string without special characters. */
const PLAIN = /[^"\\$%\n\r]*/y;

/** Parses quoted strings and heredocs, including their interpolations. */
export class TemplateParser {
  readonly #reader: TokenReader;
  readonly #parseExpression: () => Expression;

  /** @param parseExpression - parses an expression that starts at the current token */
  constructor(reader: TokenReader, parseExpression: () => Expression) {
    this.#reader = reader;
    this.#parseExpression = parseExpression;
  }

  /** Parses a quoted string, starting at its opening quote. */
  quoted(): Literal | Template {
    const { scanner } = this.#reader;
    const { start } = scanner;
    const contentStart = scanner.end;
    const { text } = scanner;
    // Most strings have neither escapes nor templates.
    PLAIN.lastIndex = contentStart;
    const plain = PLAIN.exec(text)?.[0] ?? '';
    const plainEnd = contentStart + plain.length;
    if (text[plainEnd] === '"') {
      scanner.jump(plainEnd + 1);
      scanner.next();
      return { kind: 'literal', value: textValue(plain), isQuoted: true, start, end: plainEnd + 1 };
    }
    const { items, end } = this.#parseItems(
      contentStart,
      {
        at: (offset) => (text[offset] === '"' ? offset + 1 : undefined),
      },
      true,
    );
    scanner.jump(end);
    scanner.next();
    return this.#parseTemplate(items, { start, end }, 'quoted');
  }

  /** Parses a heredoc, starting at its opening line. */
  heredoc(): Literal | Template {
    const { scanner } = this.#reader;
    const { start, text } = scanner;
    const opening = scanner.word;
    const isFlush = opening.startsWith('<<-');
    const marker = opening.slice(isFlush ? 3 : 2).trimEnd();
    const closing = new RegExp(`[ \\t]*${marker}[ \\t]*(?=\\r?\\n|$)`, 'uy');
    const { items, end } = this.#parseItems(
      scanner.end,
      {
        at: (offset) => {
          if (text[offset - 1] !== '\n') return undefined;
          closing.lastIndex = offset;
          const found = closing.exec(text)?.[0];
          return found === undefined ? undefined : offset + found.length;
        },
        after: (offset) => {
          const line = new RegExp(`^[ \\t]*${marker}[ \\t]*\\r?$`, 'gmu');
          line.lastIndex = offset;
          const found = line.exec(text);
          return found === null ? text.length : found.index + found[0].length;
        },
      },
      false,
    );
    scanner.jump(end);
    scanner.next();
    return this.#parseTemplate(isFlush ? flushIndentation(items) : items, { start, end }, 'heredoc');
  }

  /** Parses a part of the source as a template without escapes, such as a JSON string. */
  between(start: number, end: number): Literal | Template {
    const { items } = this.#parseItems(start, { at: (offset) => (offset >= end ? offset : undefined) }, false, end);
    return this.#parseTemplate(items, { start, end }, 'bare');
  }

  #parseTemplate(items: readonly TemplateItem[], span: Span, form: 'quoted' | 'heredoc' | 'bare'): Literal | Template {
    const trimmed = trimItems(items, form === 'heredoc');
    const isQuoted = form === 'quoted';
    const [first] = trimmed;
    if (trimmed.length === 0) return { kind: 'literal', value: textValue(''), isQuoted, ...span };
    if (trimmed.length === 1 && first?.kind === 'text') {
      return { kind: 'literal', value: textValue(first.text), isQuoted, ...span };
    }
    const parts = structureOf(trimmed, this.#reader, { start: isQuoted ? span.end - 1 : span.end, end: span.end });
    const isWrapper = form !== 'heredoc' && parts.length === 1 && parts[0]?.kind === 'interpolation';
    return { kind: 'template', parts, isWrapper, ...span };
  }

  /** Reads everything up to the end, and returns the offset after it. */
  #parseItems(
    from: number,
    ending: Ending,
    isQuoted: boolean,
    limit: number = this.#reader.scanner.text.length,
  ): { readonly items: TemplateItem[]; readonly end: number } {
    const reader = this.#reader;
    const { text } = reader.scanner;
    const items: TemplateItem[] = [];
    let literal = '';
    let copied = from;
    let at = from;
    const flush = (): void => {
      literal += text.slice(copied, at);
      if (literal !== '') items.push({ kind: 'text', text: literal });
      literal = '';
    };
    for (;;) {
      const end = ending.at(at);
      if (end !== undefined) {
        flush();
        return { items, end };
      }
      const character = text[at];
      if (character === undefined) {
        // The string is not code, so it cannot contain further errors.
        reader.scanner.jump(at);
        throw this.#problem(at, at, 'Unterminated template string', 'No closing marker was found for the string.');
      }
      if (isQuoted && (character === '\n' || (character === '\r' && text[at + 1] === '\n'))) {
        throw this.#reader.openText(at);
      }
      if (isQuoted && character === '\\') {
        literal += text.slice(copied, at);
        const [value, after] = this.#parseEscape(at);
        literal += value;
        copied = at = after;
      } else if (character === '$' || character === '%') {
        const sign = character;
        if (text[at + 1] === '{') {
          flush();
          reader.enterText(ending.after);
          const item = sign === '$' ? this.#parseInterpolation(at) : this.#parseDirective(at);
          reader.leaveText();
          items.push(item);
          copied = at = item.end;
        } else if (text[at + 1] === sign && text[at + 2] === '{') {
          literal += `${text.slice(copied, at)}${sign}{`;
          copied = at = at + 3;
        } else at += 1;
      } else at = endOfPlain(text, at + 1, limit, isQuoted);
    }
  }

  /** @returns the decoded value of the escape at an offset, and the offset after it */
  #parseEscape(at: number): readonly [value: string, after: number] {
    const { text } = this.#reader.scanner;
    const letter = String.fromCodePoint(text.codePointAt(at + 1) ?? 0);
    const simple = Object.hasOwn(ESCAPES, letter) ? ESCAPES[letter] : undefined;
    if (simple !== undefined) return [simple, at + 2];
    const digits = letter === 'u' ? 4 : letter === 'U' ? 8 : 0;
    if (digits === 0) {
      const detail = `The symbol ${JSON.stringify(letter)} is not a valid escape sequence selector.`;
      throw this.#problem(at, at + 1 + letter.length, 'Invalid escape sequence', detail);
    }
    const code = text.slice(at + 2, at + 2 + digits);
    if (!/^[0-9a-fA-F]+$/.test(code) || code.length < digits || Number.parseInt(code, 16) > 0x10ffff) {
      const detail = `The \\${letter} escape sequence must be followed by ${digits === 4 ? 'four' : 'eight'} hexadecimal digits.`;
      throw this.#problem(at, at + 2, 'Invalid escape sequence', detail);
    }
    return [String.fromCodePoint(Number.parseInt(code, 16)), at + 2 + digits];
  }

  #parseInterpolation(start: number): TemplateItem & Span {
    const { trimsLeft, trimsRight, end, value } = this.#parseSequence(
      start,
      () => this.#parseExpression(),
      (found) => {
        if (found === ':') {
          return `Template interpolation doesn't expect a colon at this location. Did you intend this to be a literal sequence to be processed as part of another language? If so, you can escape it by starting with "$\${" instead of just "\${".`;
        }
        return `Expected a closing brace to end the interpolation expression, but found extra characters.\n\nThis can happen when you include interpolation syntax for another language, such as shell scripting, but forget to escape the interpolation start token. If this is an embedded sequence for another language, escape it by starting with "$\${" instead of just "\${".`;
      },
    );
    return { kind: 'interpolation', expression: value, trimsLeft, trimsRight, start, end };
  }

  #parseDirective(start: number): TemplateItem & Span {
    const reader = this.#reader;
    const { trimsLeft, trimsRight, end, value } = this.#parseSequence(
      start,
      () => {
        if (!reader.at('identifier')) {
          throw reader.unexpected(
            'Invalid template directive',
            'A template directive keyword ("if", "for", etc) is expected at the beginning of a %{ sequence.',
          );
        }
        const keyword = reader.scanner.word;
        const span = reader.take();
        switch (keyword) {
          case 'if':
            return { keyword, condition: this.#parseExpression() } as const;
          case 'for':
            return { keyword, ...this.#parseLoop() } as const;
          case 'else':
          case 'endif':
          case 'endfor':
            return { keyword } as const;
          default:
            throw new SyntaxProblem(
              reader.problem(
                span,
                'Invalid template control keyword',
                `${JSON.stringify(keyword)} is not a valid template control keyword.${similarKeyword(keyword)}`,
              ),
            );
        }
      },
      () => 'Expected a closing brace to end the directive, but found extra characters.',
    );
    return { kind: 'directive', ...value, trimsLeft, trimsRight, start, end };
  }

  /** Parses `K, V in COLLECTION` after the word `for`. */
  #parseLoop(): { readonly key: string | undefined; readonly item: string; readonly collection: Expression } {
    const reader = this.#reader;
    const first = this.#parseLoopName();
    const second = reader.takeIf(',') ? this.#parseLoopName() : undefined;
    if (!reader.atWord('in')) {
      throw reader.unexpected("Invalid 'for' directive", "For directive requires 'in' keyword after names.");
    }
    reader.take();
    const collection = this.#parseExpression();
    return second === undefined
      ? { key: undefined, item: first, collection }
      : { key: first, item: second, collection };
  }

  #parseLoopName(): string {
    const reader = this.#reader;
    if (!reader.at('identifier')) {
      throw reader.unexpected("Invalid 'for' directive", "For directive requires variable name after 'for'.");
    }
    const name = reader.scanner.word;
    reader.take();
    return name;
  }

  /** Parses `${ … }` or `%{ … }`, including trim markers. */
  #parseSequence<T>(
    start: number,
    parse: () => T,
    extra: (found: string) => string,
  ): {
    readonly value: T;
    readonly trimsLeft: boolean;
    readonly trimsRight: boolean;
    readonly end: number;
  } {
    const reader = this.#reader;
    const { scanner } = reader;
    const trimsLeft = scanner.text[start + 2] === '~';
    const before = scanner.skipsNewlines;
    reader.enter();
    scanner.skipsNewlines = true;
    scanner.jump(start + (trimsLeft ? 3 : 2));
    scanner.next();
    const value = parse();
    // If a quoted string is not closed, that error is more helpful.
    if (reader.at('quote')) this.quoted();
    if (!reader.at('}') && !reader.at('~}')) {
      throw reader.unexpected(
        scanner.text[start] === '$'
          ? 'Extra characters after interpolation expression'
          : 'Extra characters in template directive',
        extra(scanner.kind),
      );
    }
    scanner.skipsNewlines = before;
    reader.leave();
    return { value, trimsLeft, trimsRight: scanner.kind === '~}', end: scanner.end };
  }

  #problem(start: number, end: number, summary: string, detail: string): SyntaxProblem {
    return new SyntaxProblem(this.#reader.problem({ start, end }, summary, detail));
  }
}

/** Next offset at which something other than plain text may start. */
function endOfPlain(text: string, from: number, limit: number, isQuoted: boolean): number {
  for (let at = from; at < limit; at += 1) {
    const code = text.charCodeAt(at);
    // Stops at $ and %; in quoted strings also at ", \ and line endings; in heredocs after each newline, where they may
    // end.
    if (code === 0x24 || code === 0x25) return at;
    if (isQuoted ? code === 0x22 || code === 0x5c || code === 0x0a || code === 0x0d : text.charCodeAt(at - 1) === 0x0a)
      return at;
  }
  return limit;
}

function similarKeyword(keyword: string): string {
  const similar = similarName(keyword, ['if', 'for', 'else', 'endif', 'endfor']);
  return similar === undefined ? '' : ` Did you mean ${JSON.stringify(similar)}?`;
}
