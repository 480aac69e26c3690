import { expect, test } from '@jest/globals';
import { DEFAULT_SETTINGS, nextRunMs, retentionFlags } from './backups-job.js';

test('by default, restic keeps the last day, 7 daily, 4 weekly and 6 monthly backups', () => {
  expect(retentionFlags({ ...DEFAULT_SETTINGS, nodeId: '' })).toEqual([
    '--keep-within=1d',
    '--keep-daily=7',
    '--keep-weekly=4',
    '--keep-monthly=6',
  ]);
});

test('each setting of retention reaches restic, and none of them deletes the last day', () => {
  expect(retentionFlags({ ...DEFAULT_SETTINGS, nodeId: '', keepDaily: 0, keepWeekly: 1, keepMonthly: 2 })).toEqual([
    '--keep-within=1d',
    '--keep-daily=0',
    '--keep-weekly=1',
    '--keep-monthly=2',
  ]);
});

test('the schedule follows its time zone', () => {
  const hourOf = (timeZone: string): number =>
    new Date(nextRunMs({ ...DEFAULT_SETTINGS, timeZone }) ?? 0).getUTCHours();
  expect([hourOf('UTC'), hourOf('Asia/Tokyo')]).toEqual([3, 18]);
});
