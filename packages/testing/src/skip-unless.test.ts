import { expect, test } from '@jest/globals';
import { skipUnless } from './skip-unless.js';

function recordingTest() {
  const calls: unknown[][] = [];
  const declare =
    (kind: string) =>
    (...args: readonly unknown[]) =>
      void calls.push([kind, ...args]);
  const skip = Object.assign(declare('skip'), { each: (table: number[]) => declare(`skip each of ${table.join()}`) });
  return { calls, block: Object.assign(declare('run'), { skip }) };
}

test('runs a test whose condition holds under its own title', () => {
  const { calls, block } = recordingTest();
  skipUnless(block, true, 'etcd is not installed')('elects', 'body');
  expect(calls).toEqual([['run', 'elects', 'body']]);
});

test('skips other tests, with the reason in their titles', () => {
  const { calls, block } = recordingTest();
  const withEtcd = skipUnless(block, false, 'etcd is not installed');
  withEtcd('elects', 'body', 500);
  withEtcd.each([3, 5])('%d voters', 'body');
  expect(calls).toEqual([
    ['skip', 'elects (skipped: etcd is not installed)', 'body', 500],
    ['skip each of 3,5', '%d voters (skipped: etcd is not installed)', 'body'],
  ]);
});
