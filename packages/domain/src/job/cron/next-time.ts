import type { CronExpression, DaysOfMonth, DaysOfWeek } from './cron-expression.js';
import type { TimeZone } from './time-zone.js';

const SECOND_MS = 1_000;
const DAY_MS = 86_400_000;

/**
 * First match of a cron expression after a given time, in a time zone. When clocks change, an expression for every hour
 * follows the elapsed time. Any other matches a repeated time only at first, and a skipped one at the change. All times
 * are Unix milliseconds.
 * @returns `undefined` if there is no further match
 */
export function nextTime(expression: CronExpression, zone: TimeZone, afterMs: number): number | undefined {
  for (const day of daysOf(expression, afterMs + zone.offsetAt(afterMs))) {
    const found = timeOfDay(expression, day, zone, afterMs);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Midnights of the matching days from a given day on, as if they were in UTC. */
function* daysOf(expression: CronExpression, from: number): Generator<number> {
  const first = Math.floor(from / DAY_MS) * DAY_MS;
  const firstYear = new Date(first).getUTCFullYear();
  for (const year of expression.years) {
    if (year < firstYear) continue;
    for (const month of expression.months) {
      const start = Date.UTC(year, month - 1);
      const length = month === 2 && year % 4 === 0 ? 29 : (MONTH_LENGTHS[month - 1] ?? 0);
      if (start + length * DAY_MS <= first) continue;
      for (const day of matchingDays(expression, { length, firstWeekday: weekdayOf(start) })) {
        const midnight = start + (day - 1) * DAY_MS;
        if (midnight >= first) yield midnight;
      }
    }
  }
}

/** Every fourth year from 1970 to 2099 is a leap year. */
const MONTH_LENGTHS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** 0 (Sunday) to 6. 1 January 1970 was a Thursday. */
const weekdayOf = (midnight: number): number => (midnight / DAY_MS + 4) % 7;
const SUNDAY = 0;
const SATURDAY = 6;

interface Month {
  readonly length: number;
  readonly firstWeekday: number;
}

/** The matching days of a month, in order. If both days and weekdays are restricted, either may match. */
function matchingDays({ daysOfMonth, daysOfWeek }: CronExpression, month: Month): readonly number[] {
  if (daysOfMonth.isAny && daysOfWeek.isAny) return EVERY_DAY.slice(0, month.length);
  const days = [
    ...(daysOfMonth.isAny ? [] : byDay(daysOfMonth, month)),
    ...(daysOfWeek.isAny ? [] : byWeekday(daysOfWeek, month)),
  ];
  return days.filter((day) => day <= month.length).toSorted((a, b) => a - b);
}

const EVERY_DAY = Array.from({ length: 31 }, (_, index) => index + 1);

function byDay({ days, isLast, isLastWorkday, nearWorkdays }: DaysOfMonth, month: Month): readonly number[] {
  const { length } = month;
  return [
    ...days,
    ...(isLast ? [length] : []),
    ...(isLastWorkday ? [nearestWorkday(length, month)] : []),
    ...nearWorkdays.filter((day) => day <= length).map((day) => nearestWorkday(day, month)),
  ];
}

function byWeekday({ days, last, nth }: DaysOfWeek, { length, firstWeekday }: Month): readonly number[] {
  const firstOf = (weekday: number): number => 1 + ((weekday - firstWeekday + 7) % 7);
  return [
    ...days.flatMap((weekday) => [0, 7, 14, 21, 28].map((later) => firstOf(weekday) + later)),
    ...last.map((weekday) => firstOf(weekday) + (firstOf(weekday) + 28 <= length ? 28 : 21)),
    ...nth.map(([weekday, count]) => firstOf(weekday) + 7 * (count - 1)),
  ];
}

/** The weekday nearest to a day, within the same month. */
function nearestWorkday(day: number, { length, firstWeekday }: Month): number {
  const weekday = (firstWeekday + day - 1) % 7;
  if (weekday === SATURDAY) return day > 1 ? day - 1 : day + 2;
  if (weekday === SUNDAY) return day < length ? day + 1 : day - 2;
  return day;
}

/** First match on a day after a given time. */
function timeOfDay(expression: CronExpression, day: number, zone: TimeZone, afterMs: number): number | undefined {
  const isFixed = expression.hours.length < 24;
  let previous: number | undefined;
  for (const { from, until, offset } of periodsAround(day, zone)) {
    const earliest = Math.max(from, Math.floor(afterMs / SECOND_MS + 1) * SECOND_MS);
    let local = earliest + offset;
    // Fixed times go on where the clocks stood before the change.
    if (isFixed && previous !== undefined) local = Math.max(from + previous, earliest > from ? local : -Infinity);
    const clock = clockTime(expression, Math.max(0, local - day));
    const time = clock === undefined ? undefined : Math.max(from, day + clock - offset);
    if (time !== undefined && time < until) return time;
    previous = offset;
  }
  return undefined;
}

/** A period with a constant UTC offset. */
interface Period {
  readonly from: number;
  readonly until: number;
  readonly offset: number;
}

/** The periods that a day may overlap: one, or two if the clocks change on that day. */
function periodsAround(day: number, zone: TimeZone): readonly Period[] {
  // No time zone differs from UTC by more than this.
  let before = day - DAY_MS;
  let after = day + 2 * DAY_MS;
  const [old, young] = [zone.offsetAt(before), zone.offsetAt(after)];
  if (old === young) return [{ from: -Infinity, until: Infinity, offset: old }];
  while (after - before > SECOND_MS) {
    const middle = Math.floor((before + after) / 2 / SECOND_MS) * SECOND_MS;
    if (zone.offsetAt(middle) === old) before = middle;
    else after = middle;
  }
  return [
    { from: -Infinity, until: after, offset: old },
    { from: after, until: Infinity, offset: young },
  ];
}

/** First matching time of day from a given one on, both in milliseconds after midnight. */
function clockTime({ hours, minutes, seconds }: CronExpression, from: number): number | undefined {
  const given = new Date(from);
  if (from >= DAY_MS) return undefined;
  const [hour, minute, second] = [given.getUTCHours(), given.getUTCMinutes(), given.getUTCSeconds()];
  const [firstMinute = 0] = minutes;
  const [firstSecond = 0] = seconds;
  const laterSecond = seconds.find((each) => each >= second);
  if (hours.includes(hour)) {
    if (minutes.includes(minute) && laterSecond !== undefined) return timeMs(hour, minute, laterSecond);
    const laterMinute = minutes.find((each) => each > minute);
    if (laterMinute !== undefined) return timeMs(hour, laterMinute, firstSecond);
  }
  const laterHour = hours.find((each) => each > hour);
  return laterHour === undefined ? undefined : timeMs(laterHour, firstMinute, firstSecond);
}

const timeMs = (hour: number, minute: number, second: number): number =>
  ((hour * 60 + minute) * 60 + second) * SECOND_MS;
