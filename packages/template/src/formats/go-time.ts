import { MONTHS, WEEKDAYS } from '@steppe/values/internal';
import { goFunction } from '../values/go-function.js';
import { GoInteger, GoObject, type GoFunction, type GoValue } from '../values/go-value.js';

const PARTS =
  /January|Jan(?![a-z])|Monday|Mon(?![a-z])|MST|002|0[1-6]|15|1|2006|2|__2|_2(?!006)|[345]|PM|pm|[-Z]07(?::00:00|0000|:00|00)?|[.,](?:0+|9+)(?!\d)/g;

const DAY_MS = 86_400_000;

/** Formats a time in UTC with a Go layout, whose reference time is 15:04:05 on 2 January 2006. */
export function formatGoTime(layout: string, milliseconds: number): string {
  const time = new Date(milliseconds);
  return layout.replace(PARTS, (part) => {
    if (/^[.,]/.test(part)) return fraction(part, time);
    if (part.startsWith('Z')) return 'Z';
    if (part.startsWith('-')) return part.replace('-', '+').replace('7', '0');
    return formatPart(part, time);
  });
}

/** Go's `time.Time` in UTC, with the methods that format and compare it. */
export function timeObject(milliseconds: number): GoObject {
  const time = new Date(milliseconds);
  const seconds = time.toISOString().slice(0, 19) + fraction('.999', time);
  const text = `${seconds.replace('T', ' ')} +0000 UTC`;
  const since1970 = (perSecond: bigint): GoFunction =>
    goFunction([], () => new GoInteger('int64', (BigInt(milliseconds) * perSecond) / 1_000n));
  const part = (layout: string): GoFunction => goFunction([], () => BigInt(formatPart(layout, time)));
  const comparison = (sign: number): GoFunction =>
    goFunction(['interface {}'], (other) => Math.sign(milliseconds - millisecondsOf(other)) === sign);
  const methods = {
    Year: part('2006'),
    Day: part('2'),
    YearDay: part('002'),
    Hour: part('15'),
    Minute: part('4'),
    Second: part('5'),
    Before: comparison(-1),
    Equal: comparison(0),
    After: comparison(1),
    Format: goFunction(['string'], (layout) => formatGoTime(layout, milliseconds)),
    String: goFunction([], () => text),
    UTC: goFunction([], () => timeObject(milliseconds)),
    Unix: since1970(1n),
    UnixMilli: since1970(1_000n),
    UnixMicro: since1970(1_000_000n),
    UnixNano: since1970(1_000_000_000n),
  };
  return new GoObject('time.Time', {}, { methods, text, json: `${seconds}Z` });
}

function millisecondsOf(value: GoValue): number {
  if (value instanceof GoObject && value.type === 'time.Time' && typeof value.json === 'string')
    return Date.parse(value.json);
  throw new Error('the argument is not a time.Time');
}

function formatPart(part: string, time: Date): string {
  const month = MONTHS[time.getUTCMonth()] ?? '';
  const weekday = WEEKDAYS[time.getUTCDay()] ?? '';
  const dayOfYear = Math.floor((time.getTime() - Date.UTC(time.getUTCFullYear(), 0)) / DAY_MS) + 1;
  const hour = time.getUTCHours();
  switch (part) {
    case 'January':
      return month;
    case 'Jan':
      return month.slice(0, 3);
    case 'Monday':
      return weekday;
    case 'Mon':
      return weekday.slice(0, 3);
    case 'MST':
      return 'UTC';
    case 'PM':
      return hour < 12 ? 'AM' : 'PM';
    case 'pm':
      return hour < 12 ? 'am' : 'pm';
    case '2006':
      return pad(time.getUTCFullYear(), 4);
    case '06':
      return pad(time.getUTCFullYear() % 100, 2);
    case '002':
      return pad(dayOfYear, 3);
    case '__2':
      return `${dayOfYear}`.padStart(3);
    case '_2':
      return `${time.getUTCDate()}`.padStart(2);
    case '15':
      return pad(hour, 2);
    default: {
      const numbers = [time.getUTCMonth() + 1, time.getUTCDate(), hour % 12 || 12, time.getUTCMinutes()];
      const number = numbers[Number(part) - 1] ?? time.getUTCSeconds();
      return pad(number, part.length);
    }
  }
}

const pad = (value: number, digits: number): string => `${value}`.padStart(digits, '0');

/** Formats fractional seconds: `.000` keeps trailing zeros, `.999` drops them. */
function fraction(part: string, time: Date): string {
  const digits = pad(time.getUTCMilliseconds(), 3)
    .padEnd(part.length - 1, '0')
    .slice(0, part.length - 1);
  const kept = part.endsWith('9') ? digits.replace(/(?<!0)0+$/, '') : digits;
  return kept === '' ? '' : part.charAt(0) + kept;
}
