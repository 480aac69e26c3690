import type { Position } from './document.js';

const SPACE = 0x20;
const QUOTE = 0x22;
const DOLLAR = 0x24;
const BACKSLASH = 0x5c;
/** The units that do not advance the column by one. */
const IRREGULAR = /[\n\udc00-\udfff]/g;

const isBlank = (unit: number): boolean => unit === SPACE || unit === 0x0a || unit === 0x09 || unit === 0x0d;

/** A position in a text, with its line and column. */
export class Cursor {
  readonly text: string;
  offset = 0;
  #line = 1;
  #lineStart = 0;
  /** The offset of the first irregular unit that has not been counted. */
  #irregular: number;

  constructor(text: string) {
    this.text = text;
    this.#irregular = this.#findIrregular(0);
  }

  get done(): boolean {
    return this.offset >= this.text.length;
  }

  /** The character `ahead` positions after the cursor, or an empty string past the end. */
  peek(ahead = 0): string {
    return this.text[this.offset + ahead] ?? '';
  }

  startsWith(text: string): boolean {
    return this.text.startsWith(text, this.offset);
  }

  /** Matches a sticky pattern and moves past it. Returns the match, or `undefined` without moving. */
  take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.offset;
    if (!pattern.test(this.text)) return undefined;
    const from = this.offset;
    this.offset = pattern.lastIndex;
    return this.text.slice(from, this.offset);
  }

  /** Moves past a quoted string without escapes, templates and control characters, as almost all are, and returns its content. */
  takePlainString(): string | undefined {
    const { text, offset } = this;
    if (text.charCodeAt(offset) !== QUOTE) return undefined;
    for (let end = offset + 1; end < text.length; end += 1) {
      const unit = text.charCodeAt(end);
      if (unit === QUOTE) {
        this.offset = end + 1;
        return text.slice(offset + 1, end);
      }
      if (unit < SPACE || unit === BACKSLASH || unit === DOLLAR) break;
    }
    return undefined;
  }

  skipBlanks(): void {
    const { text } = this;
    let { offset } = this;
    while (offset < text.length && isBlank(text.charCodeAt(offset))) offset += 1;
    this.offset = offset;
  }

  /** Line and column of the cursor. A character beyond the basic multilingual plane counts as one column. */
  position(): Position {
    for (; this.#irregular < this.offset; this.#irregular = this.#findIrregular(this.#irregular + 1)) {
      if (this.text[this.#irregular] === '\n') {
        this.#line += 1;
        this.#lineStart = this.#irregular + 1;
      } else this.#lineStart += 1;
    }
    return { line: this.#line, column: this.offset - this.#lineStart + 1 };
  }

  #findIrregular(from: number): number {
    IRREGULAR.lastIndex = from;
    return IRREGULAR.test(this.text) ? IRREGULAR.lastIndex - 1 : Number.POSITIVE_INFINITY;
  }
}
