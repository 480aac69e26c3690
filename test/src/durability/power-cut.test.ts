import { expect, test } from '@jest/globals';
import { findLosses } from './power-cut.js';
import { parseTrace } from './system-calls.js';

const LINES: Readonly<Record<string, string>> = {
  mkdir: '1 mkdir("/r/d", 0700) = 0',
  syncParent: '1 fsync(3</r>) = 0',
  open: '1 openat(AT_FDCWD</>, "/r/d/a.new", O_WRONLY|O_CREAT|O_EXCL, 0600) = 3</r/d/a.new>',
  write: '1 write(3</r/d/a.new>, "a", 1) = 1',
  sync: '1 fsync(3</r/d/a.new>) = 0',
  rename: '1 rename("/r/d/a.new", "/r/d/a") = 0',
  syncDirectory: '1 fsync(3</r/d>) = 0',
  beginSyncDirectory: '2 fsync(3</r/d> <unfinished ...>',
  endSync: '2 <... fsync resumed>) = 0',
  reply: '1 write(1<pipe:[5]>, "stored", 6) = 6',
};

test.each([
  ['mkdir syncParent open write sync rename syncDirectory reply', []],
  ['mkdir open write sync rename syncDirectory reply', ['the name of /r/d is not flushed']],
  ['open write rename syncDirectory reply', ['it was renamed before its content was flushed']],
  ['open sync write rename syncDirectory reply', ['it was renamed before its content was flushed']],
  ['open sync rename syncDirectory reply', ['it has not been written']],
  ['open write sync syncDirectory rename reply', ['its name is not flushed']],
  ['open write sync beginSyncDirectory rename endSync reply', ['its name is not flushed']],
  ['open write sync rename beginSyncDirectory reply endSync', ['its name is not flushed']],
  ['open write sync reply rename syncDirectory', ['it has not been created']],
])('%s loses %j', (steps, losses) => {
  const calls = parseTrace(steps.replaceAll(/(\w+) ?/g, (_, step: string) => `${LINES[step]}\n`));
  const replies = calls.filter(({ descriptor }) => descriptor === 1);
  expect(replies.map((reply) => findLosses(calls, '/r/d/a', reply))).toEqual([losses]);
});
