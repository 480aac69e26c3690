/** A text with some of its escapes decoded. */
export interface Reading {
  readonly text: string;
  /** The offset in the original text of each character, and of the end. */
  readonly offsets: readonly number[];
}

/** The escapes of JSON, Go and `util.inspect`, which also continues a string on the next line. */
const ESCAPE = /\\(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|U000[\da-fA-F]{5}|.)|(?<=\\n)['"`] \+\s+['"`]/g;
const PERCENT_ESCAPE = /%[0-7][\da-f]|%[c-f][\da-f](?:%[89ab][\da-f]){1,3}/gi;
const BLANKS = /[\s\p{Cc}]+/gu;

/** Errors are often put on one line, so all runs of white space and control characters count as equal. */
export const withPlainBlanks = (text: string): string => text.replace(BLANKS, ' ');

/** The distinct ways to read a text that may quote values: as it is, quoted once or twice, and as a URL. */
export function readingsOf(text: string): readonly Reading[] {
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
