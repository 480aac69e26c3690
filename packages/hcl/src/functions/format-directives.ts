import { BudgetError } from '../evaluation/budget.js';
import { FunctionError } from './hcl-function.js';

/** A directive in a format string, such as `%-5d` or `%[2]s`. */
export interface Directive {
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

/** Splits a format string into literal strings and directives. @throws {@link FunctionError} */
export function parseFormat(format: string): readonly (string | Directive)[] {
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
