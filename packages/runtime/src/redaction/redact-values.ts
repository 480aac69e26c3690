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

/** A text with some of its escapes decoded. */
interface Reading {
  readonly text: string;
  /** The offset in the original text of each character, and of the end. */
  readonly offsets: readonly number[];
}

/** The escapes of JSON, Go and `util.inspect`, which also continues a string on the next line. */
const ESCAPE = /\\(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|U000[\da-fA-F]{5}|.)|(?<=\\n)['"`] \+\s+['"`]/g;
const PERCENT_ESCAPE = /%[0-7][\da-f]|%[c-f][\da-f](?:%[89ab][\da-f]){1,3}/gi;
const BLANKS = /[\s\p{Cc}]+/gu;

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

/** Errors are often put on one line, so all runs of white space and control characters count as equal. */
const withPlainBlanks = (text: string): string => text.replace(BLANKS, ' ');

/** The distinct ways to read a text that may quote values: as it is, quoted once or twice, and as a URL. */
function readingsOf(text: string): readonly Reading[] {
  const plain = { text, offsets: Array.from({ length: text.length + 1 }, (_, at) => at) };
  const unquoted = rewrite(plain, ESCAPE, decodeEscape);
  const all = [plain, unquoted, rewrite(unquoted, ESCAPE, decodeEscape)]
    .flatMap((reading) => {
      const asForm = { ...reading, text: reading.text.replaceAll('+', ' ') };
      return [reading, ...[reading, asForm].map((url) => rewrite(url, PERCENT_ESCAPE, decodePercent))];
    })
    .map((reading) => rewrite(reading, BLANKS, () => ' '));
  return all.filter((reading, n) => all.findIndex((other) => other.text === reading.text) === n);
}

function rewrite(reading: Reading, pattern: RegExp, decode: (match: string) => string): Reading {
  const offsets: number[] = [];
  let copied = 0;
  const copyUntil = (end: number): void => {
    for (; copied < end; copied += 1) offsets.push(reading.offsets[copied] ?? 0);
  };
  const text = reading.text.replace(pattern, (match: string, at: number) => {
    const decoded = decode(match);
    copyUntil(at);
    for (let n = 0; n < decoded.length; n += 1) offsets.push(reading.offsets[at] ?? 0);
    copied = at + match.length;
    return decoded;
  });
  copyUntil(reading.offsets.length);
  return { text, offsets };
}

function decodeEscape(escape: string): string {
  if (!escape.startsWith('\\')) return '';
  if (escape.length > 2) return String.fromCodePoint(Number.parseInt(escape.slice(2), 16));
  return /[abfnrtv0]/.test(escape) ? ' ' : escape.slice(1);
}

const decodePercent = (escapes: string): string => Buffer.from(escapes.replaceAll('%', ''), 'hex').toString();
