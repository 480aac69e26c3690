import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { PERIODIC_WIRE } from '../launches.js';
import { parseCron } from './cron-expression.js';
import { encodeLaunch, nextLaunch } from './next-launch.js';
import { nextTime } from './next-time.js';
import { timeZone } from './time-zone.js';

interface Row {
  readonly spec: string;
  readonly zone: string;
  readonly from: string;
  readonly next: readonly string[];
  readonly error?: string;
}

const FILE = fileURLToPath(new URL('../../../test/cron/next-times.json', import.meta.url));
const { rows } = JSON.parse(readFileSync(FILE, 'utf8')) as { readonly rows: readonly Row[] };

/** Rows for which Steppe deliberately differs from Nomad, with Steppe's result. */
const EXCEPTIONS: ReadonlyMap<string, Partial<Row>> = new Map([
  // A range of weekdays can end with Sunday.
  [
    '0 0 * * 5-7 from 2026-01-01T00:00:00Z',
    { next: ['2026-01-02', '2026-01-03', '2026-01-04', '2026-01-09', '2026-01-10'] },
  ],
  // A reversed range is an error, rather than one that never matches.
  ['0 0 * * 5-1 from 2026-01-01T00:00:00Z', { error: "syntax error in day-of-week field: '5-1'" }],
  ['5-3 * * * * from 2026-01-01T00:00:00Z', { error: "syntax error in minute field: '5-3'" }],
  // That day, clocks change from 02:00 to 02:30, so 02:30 exists.
  [
    '30 2 * * * from 2026-10-03T12:00:00+10:30',
    { next: [3, 4, 5, 6, 7].map((day) => new Date(Date.UTC(2026, 9, day, 15, 30)).toISOString()) },
  ],
]);

function answer({ spec, zone: name, from }: Row): Pick<Row, 'next' | 'error'> {
  const zone = timeZone(name);
  if (zone === undefined) throw new Error(`${name} is not known`);
  const next: string[] = [];
  try {
    const expression = parseCron(spec);
    let time: number | undefined = Date.parse(from);
    while (next.length < 5) {
      time = nextTime(expression, zone, time);
      if (time === undefined) break;
      next.push(new Date(time).toISOString());
    }
    return { next };
  } catch (error) {
    return { next, error: (error as Error).message };
  }
}

const inUtc = (times: readonly string[]): readonly string[] => times.map((time) => new Date(time).toISOString());

test.each(rows)('$spec in $zone from $from', (row) => {
  const { next, error } = { ...row, ...EXCEPTIONS.get(`${row.spec} from ${row.from}`) };
  expect(answer(row)).toEqual({ next: inUtc(next), ...(error === undefined ? {} : { error }) });
});

test.each([
  ['2026-03-28T12:00:00Z', '2026-03-29T03:00:00+02:00', '2026-03-30T02:30:00+02:00'],
  ['2026-10-24T12:00:00Z', '2026-10-25T02:30:00+02:00', '2026-10-26T02:30:00+01:00'],
])('a fixed time of day is due once when the clocks change after %s', (from, ...next) => {
  expect(answer({ spec: '30 2 * * *', zone: 'Europe/Berlin', from, next }).next.slice(0, 2)).toEqual(inUtc(next));
});

describe('time zones', () => {
  test.each(['Mars/Base', '+05:30', 'local'])('reject %j', (name) => {
    expect(timeZone(name)).toBeUndefined();
  });

  test('default to UTC, and Local is the time zone of the machine', () => {
    const now = Date.UTC(2026, 6, 1);
    expect(timeZone('')?.offsetAt(now)).toBe(0);
    expect(timeZone('Local')?.offsetAt(now)).toBe(0 - new Date(now).getTimezoneOffset() * 60_000);
  });
});

describe('the next launch of a periodic job', () => {
  const midnight = Date.UTC(2026, 0, 1);
  const launch = (changes: Partial<typeof PERIODIC_WIRE.empty>): number | undefined =>
    nextLaunch({ ...PERIODIC_WIRE.empty, ...changes }, midnight);

  test('is the earliest match of its expressions', () => {
    expect(launch({ specs: ['0 5 * * *', '0 4 * * *', '0 0 31 2 *'] })).toBe(midnight + 4 * 3_600_000);
  });

  test('follows the clocks of its time zone', () => {
    expect(launch({ spec: '0 4 * * *', timeZone: 'Europe/Berlin' })).toBe(midnight + 3 * 3_600_000);
  });

  test.each([
    ['Europe/Berlin', '2026-01-01T01:00:00+01:00'],
    ['America/St_Johns', '2025-12-31T20:30:00-03:30'],
    ['UTC', '2026-01-01T00:00:00Z'],
  ])('is written with the clock of %s', (timeZone, text) => {
    expect(encodeLaunch({ timeZone }, midnight)).toBe(text);
  });

  test('does not exist if no expression matches any more, or if the job is disabled', () => {
    expect(launch({ specs: ['0 0 31 2 *'] })).toBeUndefined();
    expect(launch({ specs: ['* * * * *'], enabled: false })).toBeUndefined();
    expect(launch({ specs: ['99 * * * *'] })).toBeUndefined();
  });
});
