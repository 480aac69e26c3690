import { expect, test } from '@jest/globals';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { root } from './workspace-dirs.js';

const { runPool } = (await import(join(root, 'tooling/jest/system-pool.mjs'))) as {
  runPool: (files: readonly string[], options: object) => Promise<void>;
};

/** Files that are named `broken` always fail, and those that are named `flaky` fail once. */
async function runFiles(names: string, options: object = {}) {
  const running = new Set<string>();
  const starts: { file: string; beside: string[] }[] = [];
  const reports: string[] = [];
  await runPool(names.split(' '), {
    size: 4,
    mayRetry: true,
    stopsEarly: false,
    isRealTime: (file: string) => file.startsWith('lease'),
    run: async (file: string) => {
      const isFirst = !starts.some((start) => start.file === file);
      starts.push({ file, beside: [...running] });
      running.add(file);
      await nextTurn();
      running.delete(file);
      return { hasFailed: file.startsWith('broken') || (isFirst && file.startsWith('flaky')) };
    },
    report: (file: string, { hasFailed }: { hasFailed: boolean }, first?: object) =>
      reports.push(`${file} ${hasFailed ? 'failed' : 'passed'}${first === undefined ? '' : ' at its second run'}`),
    ...options,
  });
  return { starts, reports };
}

test('four files run at a time, of which at most two race the clock', async () => {
  const { starts, reports } = await runFiles('lease1 lease2 lease3 a b c lease4');
  expect(starts.slice(0, 4).map(({ file }) => file)).toEqual(['lease1', 'lease2', 'a', 'b']);
  for (const { file, beside } of starts) {
    expect(beside.length).toBeLessThan(4);
    expect([file, ...beside].filter((each) => each.startsWith('lease')).length).toBeLessThanOrEqual(2);
  }
  expect(reports).toHaveLength(7);
});

test('up to four failed files run once more, alone', async () => {
  const { starts, reports } = await runFiles('flaky1 flaky2 broken1 flaky3 a');
  expect(starts.slice(5)).toEqual(['flaky1', 'flaky2', 'broken1', 'flaky3'].map((file) => ({ file, beside: [] })));
  expect(reports).toEqual([
    'a passed',
    'flaky1 passed at its second run',
    'flaky2 passed at its second run',
    'broken1 failed at its second run',
    'flaky3 passed at its second run',
  ]);
});

const FIVE = 'flaky1 flaky2 flaky3 flaky4 flaky5';
const FIVE_FAILED = FIVE.split(' ').map((file) => `${file} failed`);

test('after a fifth failure, none runs again', async () => {
  expect((await runFiles(`${FIVE} a`, { size: 1 })).reports).toEqual([...FIVE_FAILED, 'a passed']);
});

test('a run that stops early starts no file after the fifth failure', async () => {
  expect((await runFiles(`${FIVE} a`, { size: 1, stopsEarly: true })).reports).toEqual(FIVE_FAILED);
});

test('without retries, a flaky file fails', async () => {
  expect((await runFiles('flaky1', { mayRetry: false })).reports).toEqual(['flaky1 failed']);
});
