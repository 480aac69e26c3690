import { quoteJson } from '@steppe/values';
import { BudgetError, type Budget } from '../evaluation/budget.js';
import { characters } from '../source/source-text.js';
import { floor, negate, signOf, toInteger, type BigFloat } from '../values/big-float.js';
import { ConversionError, convert } from '../values/convert.js';
import { formatNumber } from '../values/format-number.js';
import { fixedNotation, generalNotation, scientificNotation } from '../values/notation.js';
import { ANY, BOOL, listOf, NUMBER, TEXT, type Type } from '../values/type.js';
import { list, type Value } from '../values/value.js';
import { itemsOf, numberOf, stringArgument, textWithin } from './arguments.js';
import { FunctionError, type HclFunction, type Parameter } from './hcl-function.js';
import { jsonText } from './json-text.js';

const FORMAT: Parameter = { name: 'format', type: TEXT };
const ARGS: Parameter = { name: 'args', type: ANY, allowsNull: true };

/** A directive in a format string, such as `%-5d` or `%[2]s`. */
interface Directive {
  /** Source text and position, for errors. */
  readonly source: string;
  readonly offset: number;
  readonly verb: string;
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
  /** Position of its argument, starting at 0. */
  readonly argument: number;
}

const DIRECTIVE = /%([-+ #0]*)(\d*)(\.\d*)?(?:\[(\d+)\])?(.?)/gsu;
const VERBS = 'vsqdboxXfeEgGt';
const MAX_WIDTH = 10_000;

export const FORMAT_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  format: {
    parameters: [FORMAT],
    rest: ARGS,
    returns: TEXT,
    call: ([format, ...args], { budget }) => formatted(parseFormat(stringArgument(format)), args, budget),
  },
  formatlist: {
    parameters: [FORMAT],
    rest: ARGS,
    returns: listOf(TEXT),
    call: ([format, ...args], { budget }) => {
      const parts = parseFormat(stringArgument(format));
      const columns = args.map((arg) => itemsOf(arg));
      const lengths = columns.flatMap((column, at) => (column === undefined ? [] : [{ length: column.length, at }]));
      const rows = lengths[0]?.length ?? 1;
      const other = lengths.find(({ length }) => length !== rows);
      if (other !== undefined) {
        throw new FunctionError(`list has ${other.length} elements, but others before it have ${rows}`, other.at + 1);
      }
      budget.takeElements(rows);
      budget.takeSteps(rows * (args.length + parts.length));
      const row = (at: number): Value =>
        formatted(
          parts,
          args.map((arg, n) => columns[n]?.[at] ?? arg),
          budget,
        );
      return list(
        TEXT,
        Array.from({ length: rows }, (_, at) => row(at)),
      );
    },
  },
};

function formatted(parts: readonly (string | Directive)[], args: readonly Value[], budget: Budget): Value {
  let used = 0;
  const written = parts.map((part) => {
    if (typeof part === 'string') return part;
    const value = args[part.argument];
    if (value === undefined) {
      const need = `need index ${part.argument + 1} but have ${args.length} total`;
      throw new FunctionError(`not enough arguments for "${part.source}" at ${part.offset}: ${need}`);
    }
    used = Math.max(used, part.argument + 1);
    const piece = directive(part, value, budget);
    budget.takeText(piece.length);
    return piece;
  });
  if (used < args.length) {
    const reason = used === 0 ? 'no verbs in format string' : `only ${used} used by format string`;
    throw new FunctionError(`too many arguments; ${reason}`, used + 1);
  }
  return textWithin(budget, written.join(''));
}

function directive(part: Directive, value: Value, budget: Budget): string {
  const { verb, flags, precision } = part;
  const wanted = (type: Type): Value => {
    if (value.kind === 'null') throw unsupported(part, 'null cannot be formatted');
    try {
      return convert(value, type);
    } catch (error) {
      throw error instanceof ConversionError ? unsupported(part, error.message) : error;
    }
  };
  switch (verb) {
    case 'v':
      if (!flags.includes('#') && value.kind === 'text') return padded(part, cut(value.text, precision));
      if (!flags.includes('#') && value.kind === 'number') return padded(part, '', formatNumber(value.number));
      return padded(part, jsonText(value, budget));
    case 't':
      return padded(part, stringArgument(convert(wanted(BOOL), TEXT)));
    case 's':
      return padded(part, cut(stringArgument(wanted(TEXT)), precision));
    case 'q':
      return padded(part, quoteJson(stringArgument(wanted(TEXT))));
    default: {
      const given = numberOf(wanted(NUMBER));
      const number = verb in BASES ? truncated(given) : given;
      const isNegative = signOf(number) < 0;
      const sign = isNegative ? '-' : flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';
      return padded(part, sign, digits(verb, isNegative ? negate(number) : number, precision));
    }
  }
}

const BASES: Readonly<Record<string, number>> = { d: 10, b: 2, o: 8, x: 16, X: 16 };

/** Formats a non-negative number as a verb requires. */
function digits(verb: string, value: BigFloat, precision: number | undefined): string {
  const base = BASES[verb];
  if (base !== undefined) {
    const whole = (toInteger(value) ?? 0n).toString(base).padStart(precision ?? 0, '0');
    return verb === 'X' ? whole.toUpperCase() : whole;
  }
  if (verb === 'f') return fixedNotation(value, precision ?? 6);
  const written = /e/i.test(verb) ? scientificNotation(value, precision ?? 6) : generalNotation(value, precision);
  return verb === 'E' || verb === 'G' ? written.toUpperCase() : written;
}

const truncated = (value: BigFloat): BigFloat => (signOf(value) < 0 ? negate(floor(negate(value))) : floor(value));

const cut = (value: string, length: number | undefined): string =>
  length === undefined ? value : characters(value).slice(0, length).join('');

/** Pads to the minimum width. Zeros go between the sign and the digits. */
function padded({ flags, width }: Directive, start: string, number?: string): string {
  const whole = start + (number ?? '');
  const missing = width === 0 ? 0 : width - characters(whole).length;
  if (missing <= 0) return whole;
  if (flags.includes('-')) return whole + ' '.repeat(missing);
  if (number !== undefined && flags.includes('0')) return start + '0'.repeat(missing) + number;
  return ' '.repeat(missing) + whole;
}

const unsupported = ({ source, offset }: Directive, reason: string): FunctionError =>
  new FunctionError(`unsupported value for "${source}" at ${offset}: ${reason}`);

/** Splits a format string into literal strings and directives. @throws {@link FunctionError} */
function parseFormat(format: string): readonly (string | Directive)[] {
  const parts: (string | Directive)[] = [];
  let end = 0;
  let argument = 0;
  for (const match of format.matchAll(DIRECTIVE)) {
    const [source, flags = '', width = '', precision, index, verb = ''] = match;
    parts.push(format.slice(end, match.index));
    end = match.index + source.length;
    if (source === '%%') {
      parts.push('%');
      continue;
    }
    const offset = Buffer.byteLength(format.slice(0, match.index));
    if (verb === '') throw new FunctionError(`format verb is missing in "${source}" at offset ${offset}`);
    if (!VERBS.includes(verb)) {
      throw new FunctionError(`unsupported format verb '${verb}' in "${source}" at offset ${offset}`);
    }
    if (index === '0') throw new FunctionError(`arguments are counted from 1 in "${source}" at offset ${offset}`);
    if (index !== undefined) argument = limited(index) - 1;
    parts.push({
      source,
      offset,
      verb,
      flags,
      width: limited(width),
      precision: precision === undefined ? undefined : limited(precision.slice(1)),
      argument,
    });
    argument += 1;
  }
  parts.push(format.slice(end));
  return parts;
}

function limited(digits: string): number {
  const value = Number(digits);
  if (value > MAX_WIDTH) throw new BudgetError(`Widths and positions in a format can be ${MAX_WIDTH} at most.`);
  return value;
}
