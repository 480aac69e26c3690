import { parseStorageSize } from '@steppe/domain/internal';
import type { Hcl1Entry, Hcl1Value, Position } from '@steppe/hcl';
import { syntaxError } from '@steppe/hcl/internal';
import { goQuote, parseGoDuration } from '@steppe/values';

/** Types of values in a block. */
export type ValueKind = 'text' | 'integer' | 'flag' | 'duration' | 'size' | 'textList' | 'textMap' | 'any';

const READERS: Readonly<Record<ValueKind, (value: Hcl1Value, what: string) => unknown>> = {
  text: scalarText,
  integer: integerOf,
  flag: flagOf,
  duration: durationOf,
  size: sizeOf,
  textList: (value, what) => {
    if (value.kind !== 'list') throw mismatch(value.at, what, 'a list of strings');
    return value.items.map((item) => scalarText(item, what));
  },
  textMap: (given, what) => {
    const value = unwrapBlock(given);
    if (value.kind !== 'object') throw mismatch(value.at, what, 'a map of strings');
    return Object.fromEntries(value.entries.map((entry) => [keyOf(entry), scalarText(entry.value, what)]));
  },
  any: plainOf,
};

/** Converts a value to the type used in JSON. @throws HCL_SYNTAX with line and column if it has another type */
export const readValue = (kind: ValueKind, value: Hcl1Value, what: string): unknown => READERS[kind](value, what);

/** JSON may have a block as a list of one object. */
export const unwrapBlock = (value: Hcl1Value): Hcl1Value =>
  value.kind === 'list' && value.items.length === 1 && value.items[0]?.kind === 'object' ? value.items[0] : value;

/** As in Nomad, numbers and booleans are accepted as text. */
function scalarText(value: Hcl1Value, what: string): string {
  if (value.kind === 'string' || value.kind === 'number') return value.text;
  if (value.kind === 'bool') return `${value.value}`;
  throw mismatch(value.at, what, 'a string');
}

function integerOf(value: Hcl1Value, what: string): number {
  const number = value.kind === 'number' ? value.value : value.kind === 'string' ? numberOf(value.text) : Number.NaN;
  if (Number.isSafeInteger(number)) return number;
  throw mismatch(value.at, what, 'an integer');
}

const numberOf = (text: string): number => (/^-?\d+$/.test(text) ? Number(text) : Number.NaN);

function flagOf(value: Hcl1Value, what: string): boolean {
  if (value.kind === 'bool') return value.value;
  if (value.kind === 'string' && (value.text === 'true' || value.text === 'false')) return value.text === 'true';
  throw mismatch(value.at, what, 'true or false');
}

function durationOf(value: Hcl1Value, what: string): string {
  if (value.kind === 'number' && value.value === 0) return '0s';
  try {
    if (value.kind === 'string') {
      parseGoDuration(value.text);
      return value.text;
    }
  } catch {
    // Reported below, with the position.
  }
  throw mismatch(value.at, what, 'a duration such as "30s"');
}

function sizeOf(value: Hcl1Value, what: string): number {
  try {
    return parseStorageSize(scalarText(value, what) || '0');
  } catch {
    throw mismatch(value.at, what, 'a size such as "10GiB"');
  }
}

/** Accepts any shape. Repeated keys become a list. */
function plainOf(value: Hcl1Value): unknown {
  switch (value.kind) {
    case 'object':
      return plainObject(value.entries);
    case 'list':
      return value.items.map(plainOf);
    case 'string':
      return value.text;
    case 'null':
      return null;
    default:
      return value.value;
  }
}

function plainObject(entries: readonly Hcl1Entry[]): Readonly<Record<string, unknown>> {
  const byKey = new Map<string, unknown[]>();
  for (const { key, labels, value } of entries) {
    const content = labels.reduceRight<unknown>((inner, label) => ({ [label]: inner }), plainOf(value));
    byKey.set(key, [...(byKey.get(key) ?? []), content]);
  }
  return Object.fromEntries([...byKey].map(([key, values]) => [key, values.length === 1 ? values[0] : values]));
}

function keyOf({ key, labels, at }: Hcl1Entry): string {
  if (labels.length === 0) return key;
  throw syntaxError(at, `${goQuote(key)} is a block, but a string is expected`);
}

const mismatch = (at: Position, what: string, expected: string) => syntaxError(at, `${what} must be ${expected}`);
