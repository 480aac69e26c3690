import { capitalize, lowerCase, trimCharacters, trimSpace, upperCase } from '@steppe/values';
import { createHash } from 'node:crypto';
import { bytesFromText, textFromBytes } from '../../values/bytes.js';
import { goFunction, goVariadic, type GoFunctions } from '../../values/go-function.js';
import { anyList, textList, textMap, type GoFunction, type GoValue } from '../../values/go-value.js';
import { quoteText } from '../../values/quote-text.js';
import { joinTexts, repeatText, replaceText, splitText, withoutPrefix, withoutSuffix } from '../texts.js';
import { indexFrom, textFrom, textsFrom } from './casts.js';
import { pascalCase, separateWords } from './letter-styles.js';

const convert = (work: (text: string) => string): GoFunction => goFunction(['string'], work);
const compare = (work: (text: string, part: string) => boolean): GoFunction =>
  goFunction(['string', 'string'], (part, text) => work(text, part));
const change = (work: (text: string, part: string) => string): GoFunction =>
  goFunction(['string', 'string'], (part, text) => work(text, part));
const hash = (algorithm: string): GoFunction =>
  convert((text) => createHash(algorithm).update(bytesFromText(text)).digest('hex'));

/** Takes a substring by byte offsets. @throws an `Error` if they are out of range */
function sliceText(text: string, start: number, end: number | undefined): string {
  const bytes = bytesFromText(text);
  const to = end ?? bytes.length;
  if (start > to || to > bytes.length || start < 0) throw new Error(`slice bounds out of range [${start}:${to}]`);
  return textFromBytes(bytes.subarray(start, to));
}

function truncate(count: number, text: string): string {
  const { length } = bytesFromText(text);
  if (Math.abs(count) >= length) return text;
  return count < 0 ? sliceText(text, length + count, undefined) : sliceText(text, 0, count);
}

function abbreviate(text: string, offset: number, width: number): string {
  const { length } = bytesFromText(text);
  if (length <= width) return text;
  const kept = width - 3;
  const start = Math.min(offset, length, Math.max(length - kept, 0));
  if (start <= 4) return `${truncate(kept, text)}...`;
  if (start + kept < length) return `...${truncate(kept - 3, sliceText(text, start, undefined))}...`;
  return `...${sliceText(text, length - kept, undefined)}`;
}

const textsOf = (values: readonly GoValue[]): readonly string[] => textsFrom(anyList(values));

const indent = (blanks: bigint, text: string): string => {
  const pad = repeatText(' ', blanks);
  return pad + replaceText(text, '\n', `\n${pad}`);
};

const numbered = (parts: readonly string[]) => textMap(parts.map((part, n) => [`_${n}`, part]));

/** Splits a string into at most `count` parts, the last of which has the rest; all parts for a negative count. */
function splitAtMost(separator: string, count: number, text: string): readonly string[] {
  if (count === 0) return [];
  const parts = splitText(text, separator);
  if (count < 0 || parts.length <= count) return parts;
  return [...parts.slice(0, count - 1), parts.slice(count - 1).join(separator)];
}

function swapCase(text: string): string {
  return text.replace(/\p{L}/gu, (letter) => {
    const lower = lowerCase(letter);
    return letter === lower ? upperCase(letter) : lower;
  });
}

function adler32(text: string): string {
  let [a, b] = [1, 0];
  for (const byte of bytesFromText(text)) {
    a = (a + byte) % 65_521;
    b = (b + a) % 65_521;
  }
  return `${b * 65_536 + a}`;
}

/** Sprig's functions for strings. */
export const SPRIG_TEXTS: GoFunctions = {
  hello: goFunction([], () => 'Hello!'),
  abbrev: goFunction(['int', 'string'], (width, text) => (width < 4n ? text : abbreviate(text, 0, indexFrom(width)))),
  abbrevboth: goFunction(['int', 'int', 'string'], (left, right, text) =>
    right < 4n || (left > 0n && right < 7n) ? text : abbreviate(text, indexFrom(left), indexFrom(right)),
  ),
  trunc: goFunction(['int', 'string'], (count, text) => truncate(indexFrom(count), text)),
  trim: convert(trimSpace),
  upper: convert(upperCase),
  lower: convert(lowerCase),
  title: convert(capitalize),
  untitle: convert((text) => text.replace(/(?<!\S)\S/gu, lowerCase)),
  substr: goFunction(['int', 'int', 'string'], (start, end, text) => {
    const to = end < 0n || end > bytesFromText(text).length ? undefined : indexFrom(end);
    return start < 0n ? sliceText(text, 0, indexFrom(end)) : sliceText(text, indexFrom(start), to);
  }),
  repeat: goFunction(['int', 'string'], (count, text) => repeatText(text, count)),
  trimall: change(trimCharacters),
  trimAll: change(trimCharacters),
  trimSuffix: change(withoutSuffix),
  trimPrefix: change(withoutPrefix),
  nospace: convert((text) => text.replace(/\s+/g, '')),
  initials: convert((text) => Array.from(text.matchAll(/(?<!\S)\S/gu), ([letter]) => letter).join('')),
  swapcase: convert(swapCase),
  snakecase: convert((text) => separateWords(text, '_')),
  camelcase: convert(pascalCase),
  kebabcase: convert((text) => separateWords(text, '-')),
  wrap: goFunction(['int', 'string'], (width, text) => wrapText(text, indexFrom(width), '\n', { breaksWords: false })),
  wrapWith: goFunction(['int', 'string', 'string'], (width, lineEnd, text) =>
    wrapText(text, indexFrom(width), lineEnd || '\n', { breaksWords: true }),
  ),
  contains: compare((text, part) => text.includes(part)),
  hasPrefix: compare((text, part) => text.startsWith(part)),
  hasSuffix: compare((text, part) => text.endsWith(part)),
  quote: goVariadic([], 'interface {}', (...values) => textsOf(values).map(quoteText).join(' ')),
  squote: goVariadic([], 'interface {}', (...values) =>
    textsOf(values)
      .map((text) => `'${text}'`)
      .join(' '),
  ),
  cat: goVariadic([], 'interface {}', (...values) => joinTexts(textsOf(values), ' ')),
  indent: goFunction(['int', 'string'], indent),
  nindent: goFunction(['int', 'string'], (blanks, text) => `\n${indent(blanks, text)}`),
  replace: goFunction(['string', 'string', 'string'], (old, replacement, text) => replaceText(text, old, replacement)),
  plural: goFunction(['string', 'string', 'int'], (one, many, count) => (count === 1n ? one : many)),
  sha1sum: hash('sha1'),
  sha256sum: hash('sha256'),
  sha512sum: hash('sha512'),
  adler32sum: convert(adler32),
  toString: goFunction(['interface {}'], textFrom),
  toStrings: goFunction(['interface {}'], (value) => textList(textsFrom(value))),
  split: goFunction(['string', 'string'], (separator, text) => numbered(splitText(text, separator))),
  splitList: goFunction(['string', 'string'], (separator, text) => textList(splitText(text, separator))),
  splitn: goFunction(['string', 'int', 'string'], (separator, count, text) =>
    numbered(splitAtMost(separator, indexFrom(count), text)),
  ),
  join: goFunction(['string', 'interface {}'], (separator, list) => joinTexts(textsFrom(list), separator)),
};

/**
 * Wraps text at spaces. The width counts bytes.
 * @param options - `breaksWords`: also breaks words that are longer than a line
 */
function wrapText(
  given: string,
  width: number,
  lineEnd: string,
  { breaksWords }: { readonly breaksWords: boolean },
): string {
  const text = bytesFromText(given).toString('latin1');
  const size = Math.max(width, 1);
  const lines: string[] = [];
  let at = 0;
  while (text.length - at > size) {
    if (text[at] === ' ') {
      at += 1;
      continue;
    }
    const blank = text.slice(at, at + size + 1).lastIndexOf(' ');
    const next = blank === -1 && !breaksWords ? text.indexOf(' ', at + size) : at + blank;
    if (blank === -1 && breaksWords) {
      lines.push(text.slice(at, at + size));
      at += size;
    } else if (next === -1) {
      break;
    } else {
      lines.push(text.slice(at, next));
      at = next + 1;
    }
  }
  return joinTexts(
    [...lines, text.slice(at)].map((line) => textFromBytes(Buffer.from(line, 'latin1'))),
    lineEnd,
  );
}
