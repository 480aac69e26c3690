import { SteppeError } from '@steppe/values';
import type { DomainErrorDetail } from '../../errors/errors.js';

/** A parsed cron expression. It matches the times whose fields all have one of these values. */
export interface CronExpression {
  readonly seconds: readonly number[];
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly daysOfMonth: DaysOfMonth;
  /** 1 to 12. */
  readonly months: readonly number[];
  readonly daysOfWeek: DaysOfWeek;
  readonly years: readonly number[];
}

export interface DaysOfMonth {
  /** Whether every day matches, so that only the weekday matters. */
  readonly isAny: boolean;
  readonly days: readonly number[];
  readonly isLast: boolean;
  readonly isLastWorkday: boolean;
  /** Days given as `nW`, which select the nearest weekday. */
  readonly nearWorkdays: readonly number[];
}

export interface DaysOfWeek {
  /** Whether every weekday matches, so that only the day of the month matters. */
  readonly isAny: boolean;
  /** 0, Sunday, to 6. */
  readonly days: readonly number[];
  /** Weekdays given as `nL`, which select their last occurrence in the month. */
  readonly last: readonly number[];
  /** Specific occurrences of weekdays in the month: `[1, 2]` is the second Monday. */
  readonly nth: readonly (readonly [weekday: number, nth: number])[];
}

interface Field {
  /** Name of the field in errors. */
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** Numeric form of a value. */
  readonly digits: RegExp;
  /** Other names of values, in lower case. */
  readonly names: ReadonlyMap<string, number>;
  /** Whether the field wraps around, so that a range can end with its first value. */
  readonly isCyclic: boolean;
}

const MONTHS = 'january february march april may june july august september october november december'.split(' ');
const WEEKDAYS = 'sunday monday tuesday wednesday thursday friday saturday'.split(' ');

/** Full names, and their first three letters. */
const namesOf = (words: readonly string[], first: number): readonly (readonly [string, number])[] =>
  words.flatMap((word, index) => [word, word.slice(0, 3)].map((name) => [name, first + index] as const));

const field = (name: string, min: number, max: number, names: ReturnType<typeof namesOf> = []): Field => ({
  name: `${name} field`,
  min,
  max,
  digits: max > 99 ? /^\d{4}$/ : /^\d{1,2}$/,
  names: new Map(names),
  isCyclic: false,
});

const SECOND = field('second', 0, 59);
const MINUTE = field('minute', 0, 59);
const HOUR = field('hour', 0, 23);
const DAY_OF_MONTH = field('day-of-month', 1, 31);
const MONTH = field('month', 1, 12, namesOf(MONTHS, 1));
const SUNDAYS = [['7', 0] as const, ['07', 0] as const];
const DAY_OF_WEEK = { ...field('day-of-week', 0, 6, [...namesOf(WEEKDAYS, 0), ...SUNDAYS]), isCyclic: true };
const YEAR = field('year', 1970, 2099);

const MACROS: ReadonlyMap<string | undefined, string> = new Map([
  ['@yearly', '0 0 1 1 *'],
  ['@annually', '0 0 1 1 *'],
  ['@monthly', '0 0 1 * *'],
  ['@weekly', '0 0 * * 0'],
  ['@daily', '0 0 * * *'],
  ['@hourly', '0 * * * *'],
]);

/**
 * Parses a cron expression: minute, hour, day of the month, month and weekday. A sixth field is the year; with seven
 * fields, the first is the second. Further text is ignored.
 * @throws CRON_INVALID with the problem
 */
export function parseCron(text: string): CronExpression {
  const words = text.split(/[ \t\n\f\r]+/).filter((word) => word !== '');
  const fields = MACROS.get(words[0])?.split(' ') ?? words;
  const [minute, hour, dayOfMonth, month, dayOfWeek, year = '*'] = fields.length > 6 ? fields.slice(1) : fields;
  const second = fields.length > 6 ? fields[0] : '0';
  if (
    second === undefined ||
    minute === undefined ||
    hour === undefined ||
    dayOfMonth === undefined ||
    month === undefined ||
    dayOfWeek === undefined
  ) {
    throw invalid(text, 'missing field(s)');
  }
  return {
    seconds: valuesOf(partsOf(second, SECOND), SECOND),
    minutes: valuesOf(partsOf(minute, MINUTE), MINUTE),
    hours: valuesOf(partsOf(hour, HOUR), HOUR),
    daysOfMonth: daysOfMonthOf(partsOf(dayOfMonth, DAY_OF_MONTH)),
    months: valuesOf(partsOf(month, MONTH), MONTH),
    daysOfWeek: daysOfWeekOf(partsOf(dayOfWeek, DAY_OF_WEEK)),
    years: valuesOf(partsOf(year, YEAR), YEAR),
  };
}

/** The distinct entries of a field's list. */
function partsOf(text: string, { name }: Field): readonly string[] {
  const parts = [...new Set(text.split(','))].filter((part) => part !== '');
  if (parts.length === 0) throw invalid(text, `${name}: missing directive`);
  return parts;
}

function daysOfMonthOf(parts: readonly string[]): DaysOfMonth {
  const plain: string[] = [];
  const nearWorkdays: number[] = [];
  for (const part of parts) {
    const [, near] = /^(\d+)w$/i.exec(part) ?? [];
    if (near !== undefined) nearWorkdays.push(valueOf(near, DAY_OF_MONTH) ?? refuse(part, DAY_OF_MONTH));
    else if (!/^lw?$/i.test(part)) plain.push(part);
  }
  return {
    isAny: parts.some(isAny),
    days: valuesOf(plain, DAY_OF_MONTH),
    isLast: parts.some((part) => /^l$/i.test(part)),
    isLastWorkday: parts.some((part) => /^lw$/i.test(part)),
    nearWorkdays,
  };
}

function daysOfWeekOf(parts: readonly string[]): DaysOfWeek {
  const plain: string[] = [];
  const last = new Set<number>();
  // Many spellings name the same day, which must be tried only once.
  const nth = new Map<string, readonly [number, number]>();
  for (const part of parts) {
    const [, name = '', suffix] = /^([a-z]+|\d+)(l|#[1-5])$/i.exec(part) ?? [];
    const day = valueOf(name, DAY_OF_WEEK);
    if (suffix === undefined || day === undefined) plain.push(part);
    else if (suffix.startsWith('#')) nth.set(`${day}${suffix}`, [day, Number(suffix.slice(1))]);
    else last.add(day);
  }
  return { isAny: parts.some(isAny), days: valuesOf(plain, DAY_OF_WEEK), last: [...last], nth: [...nth.values()] };
}

const isAny = (part: string): boolean => part === '*' || part === '?';

/** The values of a list's entries, in ascending order. */
function valuesOf(parts: readonly string[], given: Field): readonly number[] {
  const { min, max } = given;
  const values = new Set<number>();
  for (const part of parts) {
    const { from, to, step } = rangeOf(part, given);
    for (let value = from; value <= to; value += step) values.add(value > max ? min : value);
  }
  return [...values].toSorted((a, b) => a - b);
}

interface Range {
  readonly from: number;
  readonly to: number;
  readonly step: number;
}

/** `*`, `?`, `a` and `a-b`. All but `?` may be followed by `/n`, and `a/n` continues to the end of the field. */
function rangeOf(part: string, given: Field): Range {
  const { min, max, isCyclic } = given;
  if (isAny(part)) return { from: min, to: max, step: 1 };
  const [, first = '', end, interval] = /^(\*(?=\/)|[a-z]+|\d+)(?:-([a-z]+|\d+))?(?:\/(\d+))?$/i.exec(part) ?? [];
  const from = first === '*' ? min : valueOf(first, given);
  const until = end === undefined ? undefined : valueOf(end, given);
  if (from === undefined || (end !== undefined && until === undefined)) return refuse(part, given);
  const step = Number(interval ?? 1);
  if (step < 1 || step > max) throw invalid(part, `invalid interval ${part}`);
  if (until === undefined) return { from, to: interval === undefined ? from : max, step };
  const to = isCyclic && until === min ? max + 1 : until;
  return to < from ? refuse(part, given) : { from, to, step };
}

function valueOf(text: string, { min, max, digits, names }: Field): number | undefined {
  const value = names.get(text.toLowerCase()) ?? (digits.test(text) ? Number(text) : undefined);
  return value === undefined || value < min || value > max ? undefined : value;
}

const invalid = (text: string, reason: string): SteppeError<DomainErrorDetail> =>
  new SteppeError({ code: 'CRON_INVALID', text }, reason);

function refuse(part: string, { name }: Field): never {
  throw invalid(part, `syntax error in ${name}: '${part}'`);
}
