import { expect, test } from '@jest/globals';
import { parseTrace } from './system-calls.js';

test('reads descriptors, their targets, and strings', () => {
  const trace = String.raw`7 openat(AT_FDCWD</>, "/d/a.new", O_WRONLY|O_CREAT, 0600) = 20</d/a.new>
7 write(21<TCP:[127.0.0.1:4646->127.0.0.1:50000]>, "a\") = 1, \"b"..., 9) = 9
1234567 rename("/d/a.new", "/d/a")     = 0
`;
  expect(parseTrace(trace)).toMatchObject([
    { name: 'openat', descriptor: 20, target: '/d/a.new' },
    { name: 'write', descriptor: 21, target: 'TCP:[127.0.0.1:4646->127.0.0.1:50000]', strings: ['a\\") = 1, \\"b'] },
    { name: 'rename', descriptor: undefined, strings: ['/d/a.new', '/d/a'], start: 2, end: 2 },
  ]);
});

test('joins the halves of calls that overlap', () => {
  const trace = `7 fsync(20</d/a> <unfinished ...>
8 write(1<pipe:[5]>, "ok", 2 <unfinished ...>
8 <... write resumed>) = 2
7 <... fsync resumed>)   = 0
`;
  expect(parseTrace(trace)).toMatchObject([
    { name: 'fsync', target: '/d/a', start: 0, end: 3 },
    { name: 'write', strings: ['ok'], start: 1, end: 2 },
  ]);
});

test('leaves out signals, and calls that have failed or not returned', () => {
  const trace = `7 fsync(20</d/a>) = -1 EIO (Input/output error)
7 --- SIGCHLD {si_signo=SIGCHLD} ---
8 fsync(20</d/a> <unfinished ...>
9 fsync(20</d/a>) = ?
7 write(20</d/a>, "0123456789", 10) = 1`;
  expect(parseTrace(trace)).toEqual([]);
});
