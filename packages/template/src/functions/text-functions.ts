import { lowerCase, trimCharacters, trimSpace, upperCase } from '@steppe/values';
import { goFunction, type GoFunctions } from '../values/go-function.js';
import { textList, textMap } from '../values/go-value.js';
import {
  compiled,
  joinTexts,
  repeatText,
  replaceText,
  splitText,
  titleWords,
  withoutPrefix,
  withoutSuffix,
} from './texts.js';

/** Functions for strings. The string comes last, so that it can be piped. */
export const TEXT_FUNCTIONS: GoFunctions = {
  split: goFunction(['string', 'string'], (separator, text) => {
    const trimmed = trimSpace(text);
    return textList(trimmed === '' ? [] : splitText(trimmed, separator));
  }),
  join: goFunction(['string', '[]string'], (separator, texts) => joinTexts(texts, separator)),
  splitToMap: goFunction(['string', 'string', 'string'], (between, sign, text) => {
    const pairs = splitText(trimSpace(text), between).map((part) => {
      const at = part.indexOf(sign);
      return at === -1 ? undefined : ([part.slice(0, at), part.slice(at + sign.length)] as const);
    });
    return textMap(pairs.filter((pair) => pair !== undefined));
  }),
  replaceAll: goFunction(['string', 'string', 'string'], (old, replacement, text) =>
    replaceText(text, old, replacement),
  ),
  regexReplaceAll: goFunction(['string', 'string', 'string'], (expression, replacement, text) =>
    compiled(expression).replaceAll(text, replacement),
  ),
  regexMatch: goFunction(['string', 'string'], (expression, text) => compiled(expression).test(text)),
  toLower: goFunction(['string'], lowerCase),
  toUpper: goFunction(['string'], upperCase),
  toTitle: goFunction(['string'], titleWords),
  trimSpace: goFunction(['string'], trimSpace),
  trim: goFunction(['string', 'string'], (characters, text) => trimCharacters(text, characters)),
  trimPrefix: goFunction(['string', 'string'], (prefix, text) => withoutPrefix(text, prefix)),
  trimSuffix: goFunction(['string', 'string'], (suffix, text) => withoutSuffix(text, suffix)),
  indent: goFunction(['int', 'string'], (blanks, text) => {
    if (blanks < 0n) throw new Error('indent value must be a positive integer');
    const indent = repeatText(' ', blanks);
    // Empty lines stay empty.
    return joinTexts(
      text.split('\n').flatMap((line, n) => [n === 0 ? '' : '\n', line === '' ? '' : indent, line]),
      '',
    );
  }),
};
