import { Cursor } from './cursor.js';
import { syntaxError, type Position } from './document.js';
import { readHeredoc, readQuoted } from './string-literal.js';

/** Kinds of tokens, as named in error texts. */
export type TokenKind =
  | 'EOF'
  | 'IDENT'
  | 'NUMBER'
  | 'FLOAT'
  | 'BOOL'
  | 'STRING'
  | 'HEREDOC'
  | 'LBRACK'
  | 'RBRACK'
  | 'LBRACE'
  | 'RBRACE'
  | 'COMMA'
  | 'PERIOD'
  | 'ASSIGN'
  | 'ADD'
  | 'SUB';

export interface Token {
  readonly kind: TokenKind;
  /** The decoded value of a string; otherwise the source text. */
  readonly text: string;
  readonly at: Position;
}

const COMMENT = /#[^\n]*|\/\/[^\n]*/y;
const IDENTIFIER = /[\p{L}_][\p{L}\p{Nd}_.-]*/uy;
const NUMBER = /-?(?:0[xX][0-9a-fA-F]+|\d+(?:\.\d*)?(?:[eE][+-]?\d+)?|\.\d+(?:[eE][+-]?\d+)?)/y;

const PUNCTUATION: ReadonlyMap<string, TokenKind> = new Map([
  ['{', 'LBRACE'],
  ['}', 'RBRACE'],
  ['[', 'LBRACK'],
  [']', 'RBRACK'],
  [',', 'COMMA'],
  ['=', 'ASSIGN'],
  ['.', 'PERIOD'],
  ['+', 'ADD'],
  ['-', 'SUB'],
]);

/** `-1` and `.5` are numbers; other hyphens and dots are not. */
const MAY_START_NUMBER: ReadonlySet<TokenKind> = new Set(['SUB', 'PERIOD']);
const DIGIT = /^[\d.]$/;

/** Characters that occur in text copied from web pages or word processors. */
const LOOKALIKES: Readonly<Record<string, string>> = {
  '\u00a0': ': a no-break space; type a plain one',
  '\u201c': ': a typographic quotation mark; type "',
  '\u201d': ': a typographic quotation mark; type "',
};

/** Splits HCL version 1 into tokens, without whitespace and comments. */
export class Scanner {
  readonly #cursor: Cursor;
  /** Whether the last token was ended only by the end of the text. */
  #ranIntoEnd = false;

  constructor(text: string) {
    this.#cursor = new Cursor(text);
  }

  /** @throws HCL_SYNTAX */
  next(): Token {
    this.#skip();
    const cursor = this.#cursor;
    const at = cursor.position();
    const char = cursor.peek();
    if (char === '') return { kind: 'EOF', text: '', at: this.#end(at) };
    if (char === '"') return { kind: 'STRING', text: cursor.takePlainString() ?? readQuoted(cursor), at };
    const kind = PUNCTUATION.get(char);
    if (kind !== undefined && !(MAY_START_NUMBER.has(kind) && DIGIT.test(cursor.peek(1)))) {
      cursor.offset += 1;
      return { kind, text: char, at };
    }
    return this.#scanWord(at) ?? this.#scanNumber(at) ?? this.#scanHeredoc(at, char);
  }

  #scanWord(at: Position): Token | undefined {
    const text = this.#cursor.take(IDENTIFIER);
    if (text === undefined) return undefined;
    this.#ranIntoEnd = this.#cursor.done;
    return { kind: text === 'true' || text === 'false' ? 'BOOL' : 'IDENT', text, at };
  }

  #scanNumber(at: Position): Token | undefined {
    const text = this.#cursor.take(NUMBER);
    if (text === undefined) return undefined;
    this.#ranIntoEnd = this.#cursor.done;
    return { kind: /^-?0[xX]|^-?\d+$/.test(text) ? 'NUMBER' : 'FLOAT', text, at };
  }

  #scanHeredoc(at: Position, char: string): Token {
    if (this.#cursor.startsWith('<<')) return { kind: 'HEREDOC', text: readHeredoc(this.#cursor), at };
    throw syntaxError(at, char === '/' ? "expected '/' for comment" : `illegal char${LOOKALIKES[char] ?? ''}`);
  }

  /** As in Nomad, a word, number or comment at the very end of the text moves the end by one column. */
  #end(at: Position): Position {
    return this.#ranIntoEnd ? { line: at.line, column: at.column + 1 } : at;
  }

  #skip(): void {
    const cursor = this.#cursor;
    do cursor.skipBlanks();
    while ((cursor.peek() === '#' || cursor.peek() === '/') && this.#scanComment());
  }

  /** Skips a comment; returns false if a slash does not start one. */
  #scanComment(): boolean {
    const cursor = this.#cursor;
    if (cursor.startsWith('/*')) {
      const close = cursor.text.indexOf('*/', cursor.offset + 2);
      if (close === -1) throw syntaxError(cursor.position(), 'comment not terminated');
      cursor.offset = close + 2;
      return true;
    }
    if (cursor.take(COMMENT) === undefined) return false;
    this.#ranIntoEnd = cursor.done;
    return true;
  }
}
