import type { TaskState } from '@steppe/api';
import { expect, test } from '@jest/globals';
import { formatDuration, runTimeOf } from './duration.js';

test.each([
  [20, '<1s'],
  [59_600, '1m'],
  [200_000, '3m 20s'],
  [90_061_000, '1d 1h'],
])('%d ms are %s', (ms, text) => {
  expect(formatDuration(ms)).toBe(text);
});

test('a launch runs from the first start to the last end', () => {
  const ran = (StartedAt: string | null, FinishedAt: string) => ({
    TaskStates: { work: { StartedAt, FinishedAt } as TaskState },
  });
  const [first, second, third] = ['2030-01-01T00:00:00Z', '2030-01-01T00:00:05Z', '2030-01-01T00:00:09Z'];
  expect(runTimeOf([ran(second, third), ran(first, second)])).toBe(9_000);
  expect(runTimeOf([ran(null, third)])).toBeUndefined();
});
