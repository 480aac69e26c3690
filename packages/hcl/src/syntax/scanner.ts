/** Every operator and punctuation mark has its own kind. */
export type TokenKind =
  | 'identifier'
  | 'number'
  /** The opening `"`. The template parser reads the rest. */
  | 'quote'
  /** `<<WORD` or `<<-WORD` including its newline. */
  | 'heredoc'
  | 'newline'
  | 'end'
  /** A character that cannot start a token. */
  | 'invalid'
  | Punctuation;

const PUNCTUATION = [
  '...',
  '&&',
  '||',
  '==',
  '!=',
  '<=',
  '>=',
  '=>',
  '::',
  '~}',
  '{',
  '}',
  '[',
  ']',
  '(',
  ')',
  '=',
  ',',
  '.',
  ':',
  '?',
  '!',
  '<',
  '>',
  '+',
  '-',
  '*',
  '/',
  '%',
] as const;
type Punctuation = (typeof PUNCTUATION)[number];

/** Operators by their first ASCII character, longest first. */
const BY_FIRST_CHARACTER: readonly (readonly Punctuation[] | undefined)[] = Array.from({ length: 128 }, (_, code) => {
  const found = PUNCTUATION.filter((each) => each.charCodeAt(0) === code);
  return found.length === 0 ? undefined : found;
});

const DIGIT = 1;
const LETTER = 2;
const CLASS_OF = new Uint8Array(128).map((_, code) => {
  if (code >= 0x30 && code <= 0x39) return DIGIT;
  return /[A-Za-z_]/.test(String.fromCharCode(code)) ? LETTER : 0;
});
const WORD_START = /[\p{ID_Start}_]/uy;
const WORD_REST = /[\p{ID_Continue}-]*/uy;
/** Accepts any number of dots, so that `1.2.3` is one invalid number instead of several tokens. */
const NUMBER = /\d+(?:\.\d+)*(?:[eE][+-]?\d+)?/y;
const HEREDOC = /<<-?[\p{ID_Start}_][\p{ID_Continue}-]*\r?\n/uy;

const NEWLINE = 0x0a;
const RETURN = 0x0d;
const SPACE = 0x20;
const TAB = 0x09;
const HASH = 0x23;
const SLASH = 0x2f;
const STAR = 0x2a;
const QUOTE = 0x22;
const DASH = 0x2d;

/** Splits a text into tokens one by one. The fields describe the current token. Comments and whitespace are skipped. */
export class Scanner {
  readonly text: string;
  kind: TokenKind = 'newline';
  start = 0;
  end = 0;
  /** Whether newlines count as whitespace, as they do within brackets and parentheses. */
  skipsNewlines = false;
  #lastCommentEnd: number | undefined;

  constructor(text: string) {
    this.text = text;
  }

  /** Moves to the next token. */
  next(): void {
    const { text } = this;
    let at = this.end;
    for (;;) {
      const code = text.charCodeAt(at);
      if (code === SPACE || code === TAB) at += 1;
      else if (code === HASH || (code === SLASH && text.charCodeAt(at + 1) === SLASH)) at = this.#endOfLine(at);
      else if (code === SLASH && text.charCodeAt(at + 1) === STAR && this.#closesComment(at + 2)) {
        at = text.indexOf('*/', at + 2) + 2;
      } else if (code === NEWLINE || (code === RETURN && text.charCodeAt(at + 1) === NEWLINE)) {
        const end = code === NEWLINE ? at + 1 : at + 2;
        if (!this.skipsNewlines) {
          this.#take('newline', at, end);
          return;
        }
        at = end;
      } else break;
    }
    this.#scan(at);
  }

  /** Continues at an offset, after another parser has read a part. */
  jump(offset: number): void {
    this.end = offset;
  }

  /** Text of the current token. */
  get word(): string {
    return this.text.slice(this.start, this.end);
  }

  #take(kind: TokenKind, start: number, end: number): void {
    this.kind = kind;
    this.start = start;
    this.end = end;
  }

  #scan(at: number): void {
    const { text } = this;
    const code = text.charCodeAt(at);
    if (Number.isNaN(code)) this.#take('end', at, at);
    else if (code < 128 && CLASS_OF[code] === LETTER) this.#take('identifier', at, this.#endOfWord(at + 1));
    else if (code === QUOTE) this.#take('quote', at, at + 1);
    else if (code < 128 && CLASS_OF[code] === DIGIT) this.#take('number', at, endOfMatch(NUMBER, text, at));
    else this.#takeSign(at, code);
  }

  #takeSign(at: number, code: number): void {
    const { text } = this;
    if (code >= 128) {
      const start = endOfMatch(WORD_START, text, at);
      if (start > at) this.#take('identifier', at, this.#endOfWord(start));
      else this.#take('invalid', at, at + String.fromCodePoint(text.codePointAt(at) ?? 0).length);
      return;
    }
    if (text.startsWith('<<', at)) {
      const end = endOfMatch(HEREDOC, text, at);
      if (end > at) {
        this.#take('heredoc', at, end);
        return;
      }
    }
    const found = BY_FIRST_CHARACTER[code]?.find((each) => text.startsWith(each, at));
    if (found === undefined) this.#take('invalid', at, at + 1);
    else this.#take(found, at, at + found.length);
  }

  #endOfWord(from: number): number {
    const { text } = this;
    let at = from;
    for (;;) {
      const code = text.charCodeAt(at);
      if (code < 128 ? CLASS_OF[code] !== 0 || code === DASH : false) at += 1;
      else return code >= 128 ? endOfMatch(WORD_REST, text, at) : at;
    }
  }

  /** Searches the text only once, however many comments are left open. */
  #closesComment(from: number): boolean {
    this.#lastCommentEnd ??= this.text.lastIndexOf('*/');
    return this.#lastCommentEnd >= from;
  }

  #endOfLine(from: number): number {
    const end = this.text.indexOf('\n', from);
    if (end === -1) return this.text.length;
    return this.text.charCodeAt(end - 1) === RETURN ? end - 1 : end;
  }
}

function endOfMatch(pattern: RegExp, text: string, at: number): number {
  pattern.lastIndex = at;
  return at + (pattern.exec(text)?.[0].length ?? 0);
}
