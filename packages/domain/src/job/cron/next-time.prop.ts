import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { parseCron } from './cron-expression.js';
import { nextTime } from './next-time.js';
import { timeZone, type TimeZone } from './time-zone.js';

const STEP_MS = 900_000;
const DAY_MS = 86_400_000;

/** Days on which clocks go forward and back: by an hour, half an hour or two, and at, before or after midnight. */
const CHANGES = Object.entries({
  'Europe/Berlin': ['2026-03-29', '2026-10-25'],
  'America/New_York': ['2026-03-08', '2026-11-01'],
  'Australia/Lord_Howe': ['2026-10-04', '2026-04-05'],
  'Pacific/Chatham': ['2026-09-27', '2026-04-05'],
  'Antarctica/Troll': ['2026-03-29', '2026-10-25'],
  'America/Santiago': ['2025-09-07', '2025-04-06'],
  'America/Havana': ['2026-03-08', '2026-11-01'],
  'America/Nuuk': ['2025-03-30', '2025-10-26'],
}).flatMap(([name, days]) => days.map((day) => [name, day] as const));

/** The launches that a clock on the wall gives, read every quarter of an hour. */
function watchClock(zone: TimeZone, fromMs: number, hours: readonly number[], minutes: readonly number[]): number[] {
  const matches = (local: number): boolean =>
    hours.includes(new Date(local).getUTCHours()) && minutes.includes(new Date(local).getUTCMinutes());
  const launches: number[] = [];
  let passed = fromMs + zone.offsetAt(fromMs);
  for (let ms = fromMs + STEP_MS; ms < fromMs + 4 * DAY_MS; ms += STEP_MS) {
    const local = ms + zone.offsetAt(ms);
    let isDue = false;
    while (passed < local) isDue = matches((passed += STEP_MS)) || isDue;
    if (hours.length === 24 ? matches(local) : isDue) launches.push(ms);
  }
  return launches;
}

const EVERY_HOUR = Array.from({ length: 24 }, (_, hour) => hour);
const HOURS = fc.oneof(fc.subarray([0, 1, 2, 3, 4, 12, 22, 23], { minLength: 1 }), fc.constant(EVERY_HOUR));
const MINUTES = fc.subarray([0, 15, 30, 45], { minLength: 1 });

test.each(CHANGES)('a fixed time is due once, and every hour as time elapses, in %s on %s', (name, day) => {
  const zone = timeZone(name) as TimeZone;
  const fromMs = Date.parse(day) - 2 * DAY_MS;
  expect(zone.offsetAt(fromMs)).not.toBe(zone.offsetAt(fromMs + 4 * DAY_MS));
  fc.assert(
    fc.property(HOURS, MINUTES, fc.nat(STEP_MS - 1), (hours, minutes, lateMs) => {
      const expression = parseCron(`${minutes.join()} ${hours.join()} * * *`);
      const launches = watchClock(zone, fromMs, hours, minutes);
      const starts = Array.from({ length: 192 }, (_, step) => fromMs + DAY_MS / 2 + step * STEP_MS + lateMs);
      expect(starts.map((ms) => nextTime(expression, zone, ms))).toEqual(
        starts.map((ms) => launches.find((launch) => launch > ms)),
      );
    }),
    { numRuns: 25 },
  );
});
