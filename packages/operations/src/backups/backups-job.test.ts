import { expect, test } from '@jest/globals';
import { DEFAULT_SETTINGS, nextRunMs } from './backups-job.js';

test('the schedule follows its time zone', () => {
  const hourOf = (timeZone: string): number =>
    new Date(nextRunMs({ ...DEFAULT_SETTINGS, timeZone }) ?? 0).getUTCHours();
  expect([hourOf('UTC'), hourOf('Asia/Tokyo')]).toEqual([3, 18]);
});
