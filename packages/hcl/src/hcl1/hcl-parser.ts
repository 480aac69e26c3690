import { cleanText, isSteppeError, shorten } from '@steppe/values/browser/internal';
import {
  MAX_DEPTH,
  MAX_SOURCE_LENGTH,
  syntaxError,
  type Hcl1Entry,
  type Hcl1Object,
  type Hcl1SyntaxDetail,
  type Hcl1Value,
  type Position,
} from './document.js';
import { parseJsonDocument, type JsonDocumentOptions } from './json-parser.js';
import { Scanner, type Token, type TokenKind } from './scanner.js';

/** Whether a text is parsed as JSON rather than HCL: its first non-whitespace character is a brace. */
export function isJsonDocument(text: string): boolean {
  return /^\s*\{/.test(text);
}

/**
 * Parses HCL version 1 or its JSON form. Time and memory are proportional to the length of the text. Errors have the
 * same wording as in Nomad, because its clients show and match them.
 * @throws HCL_SYNTAX with line and column
 */
export function parseHcl1(text: string, options: JsonDocumentOptions = {}): Hcl1Object {
  if (text.length > MAX_SOURCE_LENGTH) {
    throw syntaxError({ line: 1, column: 1 }, `text is longer than ${MAX_SOURCE_LENGTH} characters`);
  }
  const source = cleanText(text);
  return isJsonDocument(source) ? parseJsonDocument(source, options) : new Hcl1Parser(source).parse();
}

class Hcl1Parser {
  readonly #scanner: Scanner;
  /** The current token, which has not been consumed. */
  #token: Token;
  #depth = 0;

  constructor(text: string) {
    this.#scanner = new Scanner(text);
    this.#token = this.#scanner.next();
  }

  parse(): Hcl1Object {
    const at: Position = { line: 1, column: 1 };
    const entries: Hcl1Entry[] = [];
    while (!this.#stands('EOF')) entries.push(this.#parseEntry());
    return { kind: 'object', entries, at };
  }

  #stands(kind: TokenKind): boolean {
    return this.#token.kind === kind;
  }

  /** Consumes the current token. */
  #take(): Token {
    const token = this.#token;
    this.#token = this.#scanner.next();
    return token;
  }

  /** Reads one entry and an optional comma. */
  #parseEntry(): Hcl1Entry {
    const { at } = this.#token;
    const keys = this.#parseKeys();
    const value = this.#stands('LBRACE') ? this.#parseObject() : this.#parseAssigned();
    if (this.#stands('COMMA')) this.#take();
    return { key: keys[0] as string, labels: keys.slice(1), value, at };
  }

  /** Reads one or more keys, up to a brace or an equals sign. */
  #parseKeys(): readonly string[] {
    const keys: Token[] = [];
    try {
      this.#collectKeys(keys);
    } catch (error) {
      throw (isSteppeError(error, 'HCL_SYNTAX') && unfinished(keys, error.detail as Hcl1SyntaxDetail)) || error;
    }
    return keys.map(({ text }) => text);
  }

  #collectKeys(keys: Token[]): void {
    for (;;) {
      const { kind, at } = this.#token;
      switch (kind) {
        case 'IDENT':
        case 'STRING':
          keys.push(this.#token);
          this.#take();
          break;
        case 'EOF':
          throw withoutValue(at, keys);
        case 'ASSIGN':
          if (keys.length === 0) throw syntaxError(at, 'no object keys found!');
          if (keys.length > 1) throw syntaxError(at, 'nested object expected: LBRACE got: ASSIGN');
          return;
        case 'LBRACE':
          if (keys.length === 0) throw syntaxError(at, 'expected: IDENT | STRING got: LBRACE');
          return;
        default:
          throw syntaxError(at, `expected: IDENT | STRING | ASSIGN | LBRACE got: ${kind}`);
      }
    }
  }

  #parseAssigned(): Hcl1Value {
    this.#take();
    return this.#parseValue();
  }

  #parseValue(): Hcl1Value {
    const { kind, text, at } = this.#token;
    switch (kind) {
      case 'LBRACE':
        return this.#parseObject();
      case 'LBRACK':
        return this.#parseList();
      case 'STRING':
      case 'HEREDOC':
        this.#take();
        return { kind: 'string', text, at };
      case 'NUMBER':
      case 'FLOAT':
        this.#take();
        return { kind: 'number', value: parseNumber(text), text, at };
      case 'BOOL':
        this.#take();
        return { kind: 'bool', value: text === 'true', at };
      case 'EOF':
        // Differs from Nomad, which silently drops the last item if the text ends after an equals sign.
        throw syntaxError(at, 'expected a value, got: EOF');
      default:
        throw syntaxError(at, `Unknown token: ${at.line}:${at.column} ${kind} ${shorten(text)}`);
    }
  }

  #parseObject(): Hcl1Object {
    const { at } = this.#open();
    const entries: Hcl1Entry[] = [];
    while (!this.#stands('RBRACE')) {
      if (this.#stands('EOF')) throw syntaxError(this.#token.at, 'object expected closing RBRACE got: EOF');
      entries.push(this.#parseEntry());
    }
    this.#close();
    return { kind: 'object', entries, at };
  }

  #parseList(): Hcl1Value {
    const { at } = this.#open();
    const items: Hcl1Value[] = [];
    while (!this.#stands('RBRACK')) {
      // Items after the first need a comma before them. Extra commas are ignored.
      if (this.#stands('COMMA')) {
        this.#take();
        continue;
      }
      if (this.#stands('EOF')) throw syntaxError(this.#token.at, 'unexpected token while parsing list: EOF');
      items.push(this.#parseValue());
      if (!this.#stands('COMMA') && !this.#stands('RBRACK'))
        throw syntaxError(this.#token.at, `error parsing list, expected comma or list end, got: ${this.#token.kind}`);
    }
    this.#close();
    return { kind: 'list', items, at };
  }

  #open(): Token {
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw syntaxError(this.#token.at, `nested deeper than ${MAX_DEPTH} levels`);
    return this.#take();
  }

  #close(): void {
    this.#depth -= 1;
    this.#take();
  }
}

const withoutValue = (at: Position, keys: readonly Token[]): Error => {
  const name = shorten(keys.map(({ text }) => text).join(' '));
  return syntaxError(at, `key '${name}' expected start of object ('{') or assignment ('=')`);
};

/**
 * Keys may be on several lines, so a text without braces is one long list of keys. The error is reported for its first
 * line, not for the line where the list ends.
 */
function unfinished(keys: readonly Token[], { at }: Hcl1SyntaxDetail): Error | undefined {
  const [first] = keys;
  if (first === undefined || first.at.line === at.line) return undefined;
  return withoutValue(
    first.at,
    keys.filter((key) => key.at.line === first.at.line),
  );
}

/** Parses a decimal, hexadecimal (`0x`) or octal (leading zero) number. */
function parseNumber(text: string): number {
  const digits = text.replace('-', '');
  const value = /^0[0-7]+$/.test(digits) ? Number.parseInt(digits, 8) : Number(digits);
  return text.startsWith('-') ? -value : value;
}
