import { goQuote } from '@steppe/values';

type TokenKind =
  | 'text'
  | 'left delimiter'
  | 'right delimiter'
  | 'space'
  | 'word'
  | 'field'
  | 'variable'
  | 'dot'
  | 'number'
  | 'character'
  | 'string'
  | 'raw string'
  | 'punctuation'
  | 'end'
  /** The text is the message. */
  | 'error';

export interface Token {
  readonly kind: TokenKind;
  readonly text: string;
  /** Position in the template. */
  readonly at: number;
}

export interface Delimiters {
  readonly left: string;
  readonly right: string;
}

const BLANK = /[ \t\r\n]/;
const LETTER = /[\p{L}\p{Nd}_]/u;

/** Splits a template into tokens. An error becomes the last token, so that the parser can report earlier ones first. */
export function scanTemplate(source: string, delimiters: Delimiters): readonly Token[] {
  const scanner = new Scanner(source, delimiters);
  scanner.run();
  return scanner.tokens;
}

class Scanner {
  readonly tokens: Token[] = [];
  readonly #source: string;
  readonly #delimiters: Delimiters;
  #at = 0;
  #parentheses = 0;

  constructor(source: string, delimiters: Delimiters) {
    this.#source = source;
    this.#delimiters = delimiters;
  }

  run(): void {
    while (this.#scanText()) {
      if (!this.#scanAction()) return;
    }
    this.#add('end', '');
  }

  /** Reads text up to the next action. @returns whether there is one */
  #scanText(): boolean {
    const { left } = this.#delimiters;
    const start = this.#at;
    const next = this.#source.indexOf(left, start);
    const end = next === -1 ? this.#source.length : next;
    const isTrimmed = next !== -1 && this.#trimsBefore(next + left.length);
    const text = this.#source.slice(start, end);
    const kept = isTrimmed ? trimEnd(text) : text;
    if (kept !== '') this.tokens.push({ kind: 'text', text: kept, at: start });
    this.#at = end;
    return next !== -1;
  }

  /** Reads one action or comment. @returns whether it is complete */
  #scanAction(): boolean {
    const { left } = this.#delimiters;
    const start = this.#at;
    const inside = start + left.length + (this.#trimsBefore(start + left.length) ? 2 : 0);
    if (this.#source.startsWith('/*', inside)) return this.#scanComment(inside);
    this.tokens.push({ kind: 'left delimiter', text: left, at: start });
    this.#at = inside;
    this.#parentheses = 0;
    for (;;) {
      const end = this.#endLength(this.#at);
      if (end !== undefined) {
        if (this.#parentheses > 0) return this.#fail('unclosed left paren');
        this.#add('right delimiter', this.#source.slice(this.#at, this.#at + end.length));
        this.#skipBlanks(end.isTrimmed);
        return true;
      }
      if (!this.#scanToken()) return false;
    }
  }

  #scanComment(inside: number): boolean {
    const end = this.#source.indexOf('*/', inside);
    if (end === -1) return this.#fail('unclosed comment');
    this.#at = end + 2;
    const delimiter = this.#endLength(this.#at);
    if (delimiter === undefined) return this.#fail('comment ends before closing delimiter');
    this.#at += delimiter.length;
    this.#skipBlanks(delimiter.isTrimmed);
    return true;
  }

  /** Reads one token inside an action. @returns whether it is valid */
  #scanToken(): boolean {
    const char = this.#source[this.#at];
    if (char === undefined) return this.#fail('unclosed action');
    if (BLANK.test(char)) return this.#scanBlanks();
    if (char === '"') return this.#scanQuoted('"', 'string');
    if (char === "'") return this.#scanQuoted("'", 'character');
    if (char === '`') return this.#scanRaw();
    if (char === '$') return this.#scanName('variable');
    if (char === '.' && !/\d/.test(this.#source[this.#at + 1] ?? '')) return this.#scanName('field');
    if (/[\d.+-]/.test(char)) return this.#scanNumber();
    if (char === '(' || char === ')') return this.#scanParenthesis(char);
    if (char === ':') {
      return this.#source[this.#at + 1] === '=' ? this.#add('punctuation', ':=') : this.#fail('expected :=');
    }
    if (LETTER.test(this.#scanCharacter())) return this.#scanWord();
    if (/[!-~]/.test(char)) return this.#add('punctuation', char);
    return this.#fail(`unrecognized character in action: ${describe(this.#scanCharacter())}`);
  }

  #scanParenthesis(char: string): boolean {
    this.#parentheses += char === '(' ? 1 : -1;
    return this.#parentheses < 0 ? this.#fail('unexpected right paren') : this.#add('punctuation', char);
  }

  #scanBlanks(): boolean {
    let end = this.#at;
    // The space before a trim marker belongs to the delimiter.
    while (BLANK.test(this.#source[end] ?? '') && this.#endLength(end) === undefined) end += 1;
    return this.#add('space', this.#source.slice(this.#at, end));
  }

  #scanQuoted(quote: string, kind: 'string' | 'character'): boolean {
    let end = this.#at + 1;
    while (this.#source[end] !== quote) {
      if (this.#source[end] === '\\') end += 1;
      const char = this.#source[end];
      if (char === undefined || char === '\n') {
        return this.#fail(kind === 'string' ? 'unterminated quoted string' : 'unterminated character constant');
      }
      end += 1;
    }
    return this.#add(kind, this.#source.slice(this.#at, end + 1));
  }

  #scanRaw(): boolean {
    const end = this.#source.indexOf('`', this.#at + 1);
    if (end === -1) return this.#fail('unterminated raw quoted string');
    return this.#add('raw string', this.#source.slice(this.#at, end + 1));
  }

  /** Reads `$name`, `.name`, `$` or `.`. */
  #scanName(kind: 'variable' | 'field'): boolean {
    const text = this.#scanLetters(this.#at + 1);
    if (text === '' && kind === 'field') return this.#add('dot', '.');
    return this.#addName(kind, `${this.#source[this.#at]}${text}`);
  }

  #scanWord(): boolean {
    return this.#addName('word', this.#scanLetters(this.#at));
  }

  /** Adds a name, after which only certain characters may follow. */
  #addName(kind: TokenKind, text: string): boolean {
    const end = this.#at + text.length;
    const next = this.#source[end];
    const isComplete =
      next === undefined ||
      /[ \t\r\n.,|:()]/.test(next) ||
      this.#source.startsWith(this.#delimiters.right, end) ||
      text === '$';
    if (isComplete) return this.#add(kind, text);
    this.#at = end;
    return this.#fail(`bad character ${describe(this.#scanCharacter())}`);
  }

  #scanNumber(): boolean {
    const pattern = /[+-]?(?:0[xX][\da-fA-F_]*|0[bB][01_]*|0[oO][0-7_]*|[\d_]*(?:\.[\d_]*)?(?:[eE][+-]?[\d_]*)?)/y;
    pattern.lastIndex = this.#at;
    const text = pattern.exec(this.#source)?.[0] ?? '';
    const next = String.fromCodePoint(this.#source.codePointAt(this.#at + text.length) ?? 0);
    if (LETTER.test(next)) return this.#fail(`bad number syntax: ${goQuote(text + next)}`);
    return this.#add('number', text);
  }

  #scanLetters(from: number): string {
    const pattern = /[\p{L}\p{Nd}_]*/uy;
    pattern.lastIndex = from;
    return pattern.exec(this.#source)?.[0] ?? '';
  }

  #scanCharacter(): string {
    return String.fromCodePoint(this.#source.codePointAt(this.#at) ?? 0);
  }

  /** Whether the action that begins here has a left trim marker. */
  #trimsBefore(inside: number): boolean {
    return this.#source[inside] === '-' && BLANK.test(this.#source[inside + 1] ?? '');
  }

  /** Length of the right delimiter at a position, including a trim marker; `undefined` if there is none. */
  #endLength(at: number): { readonly length: number; readonly isTrimmed: boolean } | undefined {
    const { right } = this.#delimiters;
    const isTrimmed =
      BLANK.test(this.#source[at] ?? '') && this.#source[at + 1] === '-' && this.#source.startsWith(right, at + 2);
    if (isTrimmed) return { length: right.length + 2, isTrimmed };
    return this.#source.startsWith(right, at) ? { length: right.length, isTrimmed } : undefined;
  }

  #skipBlanks(isTrimmed: boolean): void {
    if (isTrimmed) while (BLANK.test(this.#source[this.#at] ?? '')) this.#at += 1;
  }

  #add(kind: TokenKind, text: string): true {
    this.tokens.push({ kind, text, at: this.#at });
    this.#at += text.length;
    return true;
  }

  #fail(message: string): false {
    this.tokens.push({ kind: 'error', text: message, at: this.#at });
    return false;
  }
}

function trimEnd(text: string): string {
  let end = text.length;
  while (end > 0 && BLANK.test(text[end - 1] ?? '')) end -= 1;
  return text.slice(0, end);
}

const describe = (char: string): string =>
  `U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')} '${char}'`;
