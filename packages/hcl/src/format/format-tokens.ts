import { Scanner } from '../syntax/scanner.js';

/**
 * `text` is part of a quoted string or a heredoc, including quotes and markers. `begin` and `end` delimit `${ … }` and
 * `%{ … }` within it.
 */
export interface FormatToken {
  readonly kind: 'word' | 'number' | 'sign' | 'open' | 'close' | 'text' | 'begin' | 'end' | 'comment';
  readonly text: string;
}

const COMMENT = /#[^\n]*|\/\/[^\n]*|\/\*[^]*?(?:\*\/|$)/g;
const OPENING = new Set(['{', '[', '(']);
const CLOSING = new Set(['}', ']', ')', '~}']);

/** The tokens of each line of a valid text. A heredoc belongs to the line on which it begins. */
export function linesOfTokens(text: string): readonly (readonly FormatToken[])[] {
  return new Tokenizer(text).lines();
}

class Tokenizer {
  readonly #scanner: Scanner;
  readonly #lines: FormatToken[][] = [[]];

  constructor(text: string) {
    this.#scanner = new Scanner(text);
  }

  lines(): readonly (readonly FormatToken[])[] {
    while (this.#readNext() !== 'end') this.#take();
    return this.#lines;
  }

  /** Moves to the next token, and records the comments in between. */
  #readNext(): string {
    const scanner = this.#scanner;
    const { end } = scanner;
    scanner.next();
    for (const [comment] of scanner.text.slice(end, scanner.start).matchAll(COMMENT)) {
      this.#add('comment', comment.replace(/\r$/, ''));
    }
    return scanner.kind;
  }

  #add(kind: FormatToken['kind'], text: string): void {
    this.#lines.at(-1)?.push({ kind, text });
  }

  #take(): void {
    const { kind, word } = this.#scanner;
    if (kind === 'newline') this.#lines.push([]);
    else if (kind === 'quote') this.#readTemplate(/"/y, true);
    else if (kind === 'heredoc')
      this.#readTemplate(new RegExp(`(?<=\\n)[ \\t]*${word.replace(/^<<-?/, '').trimEnd()}(?=\\r?\\n|$)`, 'uy'), false);
    else if (kind === 'identifier') this.#add('word', word);
    else if (kind === 'number') this.#add('number', word);
    else this.#add(OPENING.has(kind) ? 'open' : CLOSING.has(kind) ? 'close' : 'sign', word);
  }

  /** Reads to the end of the current quoted string or heredoc. */
  #readTemplate(ending: RegExp, isQuoted: boolean): void {
    const scanner = this.#scanner;
    const { text } = scanner;
    let from = scanner.start;
    let at = scanner.end;
    for (;;) {
      ending.lastIndex = at;
      const end = ending.exec(text)?.[0];
      if (end !== undefined || at >= text.length) {
        at += end?.length ?? 0;
        this.#add('text', text.slice(from, at));
        scanner.jump(at);
        return;
      }
      if (/^(?:\$\$\{|%%\{)/.test(text.slice(at, at + 3))) at += 3;
      else if (text[at] === '\\' && isQuoted) at += 2;
      else if (/^[$%]\{/.test(text.slice(at, at + 2))) {
        this.#add('text', text.slice(from, at));
        from = at = this.#readSequence(at);
      } else at += 1;
    }
  }

  /** Reads `${ … }` or `%{ … }`. @returns the offset after it */
  #readSequence(start: number): number {
    const scanner = this.#scanner;
    const opening = scanner.text.slice(start, start + (scanner.text[start + 2] === '~' ? 3 : 2));
    this.#add('begin', opening);
    scanner.jump(start + opening.length);
    for (let depth = 0; ; ) {
      const kind = this.#readNext();
      if (depth === 0 && CLOSING.has(kind)) {
        this.#add('end', scanner.word);
        return scanner.end;
      }
      if (OPENING.has(kind)) depth += 1;
      else if (CLOSING.has(kind)) depth -= 1;
      this.#take();
    }
  }
}
