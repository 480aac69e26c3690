import { expect, test } from '@jest/globals';
import { partsOf, runSync, runYielding, type Steps } from './steps.js';

function* counting(log: string[]): Steps<string> {
  for (let i = 1; i <= 3; i += 1) {
    log.push(`step ${i}`);
    yield;
  }
  return 'done';
}

test('other tasks run between the steps of long work', async () => {
  const log: string[] = [];
  const other = () => {
    log.push('other');
    if (log.length < 6) setImmediate(other);
  };
  setImmediate(other);
  expect(await runYielding(counting(log))).toBe('done');
  expect(log).toEqual(['step 1', 'other', 'step 2', 'other', 'step 3', 'other']);
});

test('the same work can be done at once', () => {
  const log: string[] = [];
  expect(runSync(counting(log))).toBe('done');
  expect(log).toEqual(['step 1', 'step 2', 'step 3']);
});

test('rows are split by size, in their order', () => {
  const rows = [10, 40_000, 40_000, 70_000, 10, 20].map((length) => ({ value: 'x'.repeat(length) }));
  const parts = [...partsOf(rows)].map((part) => part.map(({ value }) => value.length));
  expect(parts).toEqual([[10, 40_000, 40_000], [70_000], [10, 20]]);
  expect([...partsOf([])]).toEqual([]);
});
