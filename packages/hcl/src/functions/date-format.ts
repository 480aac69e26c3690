import { MONTHS, WEEKDAYS } from '@steppe/values/internal';
import { FunctionError } from './hcl-function.js';

/** A wall-clock time with its zone offset. */
export interface ClockTime {
  /** Such as `2024-02-28T23:30:00`. */
  readonly clock: string;
  /** `Z` or an offset such as `+02:00`. */
  readonly zone: string;
}

/** A quoted literal, in which two quotes stand for one; a repeated letter; or anything else. */
const PART = /'((?:[^']|'')*)'|([a-zA-Z])\2*|'|[^a-zA-Z']+/g;

/** Formats a time with a pattern such as `EEE, DD MMM YYYY hh:mm ZZZ`. @throws {@link FunctionError} */
export function formatDate(format: string, { clock, zone }: ClockTime): string {
  const date = new Date(`${clock}Z`);
  return format.replace(PART, (part: string, quoted?: string, letter?: string) => {
    if (quoted !== undefined) return quoted === '' ? "'" : quoted.replaceAll("''", "'");
    if (part === "'") throw new FunctionError('unterminated quoted literal', 0);
    return letter === undefined ? part : written(part, letter, date, zone);
  });
}

function written(verb: string, letter: string, date: Date, zone: string): string {
  const kind = VERBS[letter];
  if (kind === undefined) throw new FunctionError(`invalid date format verb "${verb}": there is no such verb`, 0);
  const write = kind.forms[verb];
  if (write === undefined) {
    const names = Object.keys(kind.forms).map((name) => `"${name}"`);
    const choice = names.length === 2 ? `either be ${names.join(' or ')}` : `be one of ${names.join(', ')}`;
    throw new FunctionError(`invalid date format verb "${verb}": ${kind.name} must ${choice}`, 0);
  }
  return write(date, zone);
}

type Write = (date: Date, zone: string) => string;

// Not `Intl`, whose formats take 9 MB of memory.
const month: Write = (date) => MONTHS[date.getUTCMonth()] ?? '';
const weekday: Write = (date) => WEEKDAYS[date.getUTCDay()] ?? '';
const short =
  (write: Write): Write =>
  (date, zone) =>
    write(date, zone).slice(0, 3);
const padded = (value: number): string => String(value).padStart(2, '0');
const half = (date: Date): number => date.getUTCHours() % 12 || 12;
const offset: Write = (_, zone) => (zone === 'Z' ? '+00:00' : zone);
const shortOffset: Write = (date, zone) => offset(date, zone).replace(':', '');
const isUtc = (zone: string): boolean => zone === 'Z' || zone === '+00:00';

const VERBS: Readonly<Record<string, { readonly name: string; readonly forms: Readonly<Record<string, Write>> }>> = {
  Y: {
    name: 'year',
    forms: {
      YY: (date) => padded(date.getUTCFullYear() % 100),
      YYYY: (date) => String(date.getUTCFullYear()).padStart(4, '0'),
    },
  },
  M: {
    name: 'month',
    forms: {
      M: (date) => String(date.getUTCMonth() + 1),
      MM: (date) => padded(date.getUTCMonth() + 1),
      MMM: short(month),
      MMMM: month,
    },
  },
  D: { name: 'day', forms: { D: (date) => String(date.getUTCDate()), DD: (date) => padded(date.getUTCDate()) } },
  E: { name: 'day of week', forms: { EEE: short(weekday), EEEE: weekday } },
  h: { name: 'hour', forms: { h: (date) => String(date.getUTCHours()), hh: (date) => padded(date.getUTCHours()) } },
  H: { name: 'hour', forms: { H: (date) => String(half(date)), HH: (date) => padded(half(date)) } },
  A: { name: 'half of the day', forms: { AA: (date) => (date.getUTCHours() < 12 ? 'AM' : 'PM') } },
  a: { name: 'half of the day', forms: { aa: (date) => (date.getUTCHours() < 12 ? 'am' : 'pm') } },
  m: {
    name: 'minute',
    forms: { m: (date) => String(date.getUTCMinutes()), mm: (date) => padded(date.getUTCMinutes()) },
  },
  s: {
    name: 'second',
    forms: { s: (date) => String(date.getUTCSeconds()), ss: (date) => padded(date.getUTCSeconds()) },
  },
  Z: {
    name: 'time zone',
    forms: {
      Z: (date, zone) => (isUtc(zone) ? 'Z' : offset(date, zone)),
      ZZZ: (date, zone) => (isUtc(zone) ? 'UTC' : shortOffset(date, zone)),
      ZZZZ: shortOffset,
      ZZZZZ: offset,
    },
  },
};
