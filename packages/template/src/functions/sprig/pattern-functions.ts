import { compilePattern } from '@steppe/values';
import { goFunction, type GoFunctions } from '../../values/go-function.js';
import { nilIfEmpty, textList } from '../../values/go-value.js';
import { compiled } from '../texts.js';

/** @param limit - maximum number of results; negative means all */
function findAll(expression: string, text: string, limit: bigint): readonly string[] {
  const found: string[] = [];
  for (const { start, end } of compiled(expression).matches(text)) {
    if (BigInt(found.length) === limit) break;
    found.push(text.slice(start, end));
  }
  return found;
}

function split(expression: string, text: string, limit: bigint): readonly string[] {
  const pattern = compiled(expression);
  if (limit === 0n) return [];
  if (text === '' && expression !== '') return [''];
  const parts: string[] = [];
  let [begin, last] = [0, 0];
  for (const { start, end } of pattern.matches(text)) {
    if (BigInt(parts.length) === limit - 1n) break;
    last = start;
    if (end !== 0) parts.push(text.slice(begin, start));
    begin = end;
  }
  return last === text.length ? parts : [...parts, text.slice(begin)];
}

const match = goFunction(['string', 'string'], (expression, text) => compiled(expression).test(text));
const find = goFunction(['string', 'string'], (expression, text) => findAll(expression, text, 1n)[0] ?? '');
const all = goFunction(['string', 'string', 'int'], (expression, text, limit) =>
  nilIfEmpty(textList(findAll(expression, text, limit))),
);
const replace = goFunction(['string', 'string', 'string'], (expression, text, replacement) =>
  compiled(expression).replaceAll(text, replacement),
);
const replaceLiteral = goFunction(['string', 'string', 'string'], (expression, text, replacement) =>
  compiled(expression).replaceAll(text, replacement.replaceAll('$', '$$$$')),
);
const splitAll = goFunction(['string', 'string', 'int'], (expression, text, limit) =>
  textList(split(expression, text, limit)),
);

/** Sprig's functions for regular expressions. Only the first one ignores an invalid expression. */
export const SPRIG_PATTERNS: GoFunctions = {
  regexMatch: goFunction(['string', 'string'], (expression, text) => compilePattern(expression)?.test(text) ?? false),
  mustRegexMatch: match,
  regexFind: find,
  mustRegexFind: find,
  regexFindAll: all,
  mustRegexFindAll: all,
  regexReplaceAll: replace,
  mustRegexReplaceAll: replace,
  regexReplaceAllLiteral: replaceLiteral,
  mustRegexReplaceAllLiteral: replaceLiteral,
  regexSplit: splitAll,
  mustRegexSplit: splitAll,
  regexQuoteMeta: goFunction(['string'], (text) => text.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&')),
};
