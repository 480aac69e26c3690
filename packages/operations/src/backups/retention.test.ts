import { expect, test } from '@jest/globals';
import { DEFAULT_SETTINGS } from './backups-job.js';
import type { StoredBackup } from './restic.js';
import { chooseExpired, type RetentionPolicy } from './retention.js';

const NOTHING = { keepDaily: 0, keepWeekly: 0, keepMonthly: 0, timeZone: 'UTC' };

/** A name is a time, and may end in the name of a file, or in `torn`. */
function keep(names: readonly string[], policy: Partial<RetentionPolicy>): readonly string[] {
  const backups = names.map((id) => {
    const [time, file = 'a'] = id.split(' ');
    return { id, timeMs: Date.parse(`${time}Z`), file: file === 'torn' ? 'a' : file, isTorn: file === 'torn' };
  }) as unknown as StoredBackup[];
  const expired = chooseExpired(backups, { ...NOTHING, ...policy });
  return backups.filter((each) => !expired.includes(each)).map(({ id }) => id);
}

test('by default, the last backups of 7 days, 4 weeks and 6 months stay', () => {
  const year = Array.from({ length: 365 }, (_, day) => new Date(Date.UTC(2026, 0, 1 + day, 3)).toJSON().slice(0, 16));
  expect(keep(year, DEFAULT_SETTINGS).map((time) => time.slice(5, 10))).toEqual(
    '07-31 08-31 09-30 10-31 11-30 12-13 12-20 12-25 12-26 12-27 12-28 12-29 12-30 12-31'.split(' '),
  );
});

test('no setting deletes the last day, or the last backup of another file', () => {
  const names = ['2025-01-01T03:00 b', '2026-03-01T03:00', '2026-03-02T03:00', '2026-03-02T09:00'];
  expect(keep(names, {})).toEqual([names[0], names[2], names[3]]);
});

test('days end at midnight in the time zone of the settings', () => {
  const names = ['2026-03-01T10:00', '2026-03-01T20:00', '2026-03-09T03:00'];
  expect(keep(names, { keepDaily: 7 })).toEqual(names.slice(1));
  expect(keep(names, { keepDaily: 7, timeZone: 'Asia/Tokyo' })).toEqual(names);
});

test('copies that may be torn displace no good backup, and go when a newer one is good', () => {
  const names = ['2026-03-01T03:00 torn', '2026-03-03T03:00', '2026-03-05T03:00 torn', '2026-03-07T03:00 torn'];
  expect(keep(names, { keepDaily: 1 })).toEqual([names[1], names[3]]);
});
