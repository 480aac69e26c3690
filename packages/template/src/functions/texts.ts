import { patternOrProblem, type CompiledPattern } from '@steppe/values';
import { checkCount, checkLength } from '../values/string-builder.js';

/** Splits a string like Go's `strings.Split`: an empty separator splits it into characters. */
export function splitText(text: string, separator: string): readonly string[] {
  const parts = separator === '' ? Array.from(text) : text.split(separator);
  checkCount(parts.length);
  return parts;
}

/** Joins strings. @throws TEMPLATE_TOO_LARGE */
export function joinTexts(parts: readonly string[], separator: string): string {
  checkLength(parts.reduce((sum, part) => sum + part.length, separator.length * parts.length));
  return parts.join(separator);
}

/** Replaces every occurrence like Go's `strings.ReplaceAll`: an empty string matches around each character. */
export function replaceText(text: string, old: string, replacement: string): string {
  if (old === replacement) return text;
  return joinTexts(old === '' ? ['', ...Array.from(text), ''] : text.split(old), replacement);
}

/** Repeats a string. @throws an `Error` for a negative count, TEMPLATE_TOO_LARGE */
export function repeatText(text: string, count: bigint): string {
  if (count < 0n) throw new Error('strings: negative Repeat count');
  if (text === '') return '';
  checkLength(count > Number.MAX_SAFE_INTEGER ? Infinity : text.length * Number(count));
  return text.repeat(Number(count));
}

/** @throws an `Error` with Go's message if the expression is invalid */
export function compiled(expression: string): CompiledPattern {
  const pattern = patternOrProblem(expression);
  if (typeof pattern === 'string') throw new Error(pattern);
  return pattern;
}

/** From its first letter to its end: `don't`, `a.b` and `a1` are one word each. */
const WORD = /\p{L}(?:[\p{L}\p{M}\p{N}_]|['’.:·‧︓﹕：․﹒＇．](?=[\p{L}\p{N}_]))*/gu;

/** Digraphs that have their own titlecase form. */
const TITLE_PAIRS: Readonly<Record<string, string>> = { Ǆ: 'ǅ', Ǉ: 'ǈ', Ǌ: 'ǋ', Ǳ: 'ǲ' };

/** Capitalizes the first letter of each word. */
export const titleWords = (text: string): string =>
  text.replace(WORD, (word) => {
    const [letter = ''] = word;
    const [first = '', ...rest] = letter.toUpperCase();
    return (TITLE_PAIRS[first] ?? first) + rest.join('').toLowerCase() + word.slice(letter.length);
  });

export const withoutPrefix = (text: string, prefix: string): string =>
  text.startsWith(prefix) ? text.slice(prefix.length) : text;

export const withoutSuffix = (text: string, suffix: string): string =>
  text.endsWith(suffix) ? text.slice(0, text.length - suffix.length) : text;
