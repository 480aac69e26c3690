import type { Reading } from './readings.js';
import { readingsOf, withPlainBlanks } from './readings.js';

export const REDACTION_MARK = '[redacted]';

const MAX_TEXT_LENGTH = 8_192;
/** Shorter values are redacted only as whole words, because they also occur within others. */
const MIN_UNIQUE_LENGTH = 8;
/** Errors cut long values off, so this many characters from the start of a value count as a quotation. */
const HEAD_LENGTH = 16;
/** The most that one character of a value takes in a text: three bytes in a URL. */
const MAX_ESCAPE_LENGTH = 9;
/** Characters to compare for one text, which takes some tens of milliseconds. */
const MAX_WORK = 20_000_000;

/**
 * Replaces the values in a text with `[redacted]`, also where they are escaped, in lower case as in a host name, or cut
 * off. A long text is shortened, and one that would take too long to search is replaced as a whole.
 */
export function redactValues(text: string, values: Iterable<string>): string {
  const searched = text.slice(0, MAX_TEXT_LENGTH + HEAD_LENGTH * MAX_ESCAPE_LENGTH);
  const readings = readingsOf(searched);
  const search = new Search(searched.length);
  for (const value of values) {
    const plain = withPlainBlanks(value.trim().slice(0, 2 * searched.length + HEAD_LENGTH)).trim();
    if (plain === '') continue;
    for (const spelling of new Set([plain, plain.toLowerCase()])) {
      for (const reading of readings) search.mark(reading, spelling);
    }
    if (search.isExhausted) return REDACTION_MARK;
  }
  let clean = '';
  for (let at = 0; at < Math.min(text.length, MAX_TEXT_LENGTH); at += 1) {
    if (search.isQuoted[at] === 0) clean += text.charAt(at);
    else if (search.isQuoted[at - 1] !== 1) clean += REDACTION_MARK;
  }
  return text.length > MAX_TEXT_LENGTH ? `${clean}...` : clean;
}

/** Marks the characters of a text that quote values. */
class Search {
  readonly isQuoted: Uint8Array;
  #work = 0;

  constructor(length: number) {
    this.isQuoted = new Uint8Array(length);
  }

  get isExhausted(): boolean {
    return this.#work > MAX_WORK;
  }

  mark({ text, offsets }: Reading, value: string): void {
    const head = value.slice(0, HEAD_LENGTH);
    this.#work += text.length;
    for (let at = text.indexOf(head); at !== -1 && !this.isExhausted; ) {
      let end = at + head.length;
      while (end < text.length && text.charCodeAt(end) === value.charCodeAt(end - at)) end += 1;
      this.#work += HEAD_LENGTH + end - at;
      const isQuoted = value.length >= MIN_UNIQUE_LENGTH || !/[a-z\d]/i.test(text.charAt(at - 1) + text.charAt(end));
      if (isQuoted) this.isQuoted.fill(1, offsets[at], offsets[end]);
      // The whole value may start within a partial match.
      const isComplete = isQuoted && (end - at === value.length || end === text.length);
      at = text.indexOf(head, isComplete ? end : at + 1);
    }
  }
}
