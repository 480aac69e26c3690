import { capitalize, lowerCase, trimCharacters, trimSpace, upperCase } from '@steppe/values';
import { characters, countCharacters } from '../source/source-text.js';
import { fromInteger } from '../values/big-float.js';
import { listOf, NUMBER, TEXT } from '../values/type.js';
import { list, number, text, type Value } from '../values/value.js';
import { countAt, itemsOf, stringArgument, textWithin } from './arguments.js';
import { FunctionError, type HclFunction, type Parameter } from './hcl-function.js';

const STR: Parameter = { name: 'str', type: TEXT };

/** A function whose result is about as long as its arguments. */
const textFunction = (names: readonly string[], work: (value: string, other: string) => string): HclFunction => ({
  parameters: names.map((name) => ({ name, type: TEXT })),
  returns: TEXT,
  call: ([value, other], { budget }) =>
    textWithin(budget, work(stringArgument(value), other === undefined ? '' : stringArgument(other))),
});

const reversed = textFunction(['str'], (value) => characters(value).toReversed().join(''));

export const TEXT_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  upper: textFunction(['str'], upperCase),
  lower: textFunction(['str'], lowerCase),
  title: textFunction(['str'], capitalize),
  strrev: reversed,
  reverse: reversed,
  trim: textFunction(['str', 'cutset'], trimCharacters),
  trimspace: textFunction(['str'], trimSpace),
  trimprefix: textFunction(['str', 'prefix'], (value, prefix) =>
    value.startsWith(prefix) ? value.slice(prefix.length) : value,
  ),
  trimsuffix: textFunction(['str', 'suffix'], (value, suffix) =>
    value.endsWith(suffix) ? value.slice(0, value.length - suffix.length) : value,
  ),
  chomp: textFunction(['str'], (value) => {
    let end = value.length;
    while (end > 0 && (value[end - 1] === '\n' || value[end - 1] === '\r')) end -= 1;
    return value.slice(0, end);
  }),
  strlen: {
    parameters: [STR],
    returns: NUMBER,
    call: ([str]) => number(fromInteger(countCharacters(stringArgument(str)))),
  },
  substr: {
    parameters: [STR, { name: 'offset', type: NUMBER }, { name: 'length', type: NUMBER }],
    returns: TEXT,
    call: (args, { budget }) => {
      const all = characters(stringArgument(args[0]));
      const offset = countAt(args, 1);
      const length = countAt(args, 2);
      const start = offset < 0 ? Math.max(all.length + offset, 0) : offset;
      return textWithin(budget, all.slice(start, length < 0 ? undefined : start + length).join(''));
    },
  },
  indent: {
    parameters: [{ name: 'spaces', type: NUMBER }, STR],
    returns: TEXT,
    call: (args, { budget }) => {
      const spaces = countAt(args, 0);
      if (spaces < 0) throw new FunctionError('the number of spaces must not be negative', 0);
      const value = stringArgument(args[1]);
      budget.takeText(value.length + spaces * countOf(value, '\n'));
      return text(value.replaceAll('\n', `\n${' '.repeat(value.includes('\n') ? spaces : 0)}`));
    },
  },
  replace: {
    parameters: [STR, { name: 'substr', type: TEXT }, { name: 'replace', type: TEXT }],
    returns: TEXT,
    call: ([str, substr, replace], { budget }) => {
      const [value, part, replacement] = [stringArgument(str), stringArgument(substr), stringArgument(replace)];
      const count = part === '' ? value.length + 1 : countOf(value, part);
      budget.takeText(value.length + count * (replacement.length - part.length));
      if (part !== '') return text(value.replaceAll(part, () => replacement));
      return text(`${replacement}${Array.from(value, (character) => character + replacement).join('')}`);
    },
  },
  split: {
    parameters: [{ name: 'separator', type: TEXT }, STR],
    returns: listOf(TEXT),
    call: ([separator, str], { budget }) => {
      const [between, value] = [stringArgument(separator), stringArgument(str)];
      budget.takeElements(between === '' ? value.length : countOf(value, between) + 1);
      return list(TEXT, (between === '' ? Array.from(value) : value.split(between)).map(text));
    },
  },
  join: {
    parameters: [{ name: 'separator', type: TEXT }],
    rest: { name: 'lists', type: listOf(TEXT) },
    returns: TEXT,
    call: ([separator, ...lists], { budget }) => {
      if (lists.length === 0) throw new FunctionError('at least one list is required');
      const between = stringArgument(separator);
      const parts = lists.flatMap((items, at) => textsOf(items, at + 1));
      budget.takeText(parts.reduce((sum, part) => sum + part.length + between.length, 0));
      return text(parts.join(between));
    },
  },
};

function textsOf(items: Value, argument: number): readonly string[] {
  return (itemsOf(items) ?? []).map((item, at) => {
    if (item.kind === 'null')
      throw new FunctionError(`element ${at} is null; cannot concatenate null values`, argument);
    return stringArgument(item);
  });
}

/** Counts the occurrences of a non-empty part. */
function countOf(value: string, part: string): number {
  let count = 0;
  for (let at = value.indexOf(part); at !== -1; at = value.indexOf(part, at + part.length)) count += 1;
  return count;
}
