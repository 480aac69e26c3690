import { expect, test } from '@jest/globals';
import { checkWriters } from './file-writers.js';

const FILE = '/etc/steppe/policy.mjs';
const OF_ROOT = { mode: 0o755, uid: 0, gid: 0 };

const check = (changed: string, access: object, isRoot = true): unknown =>
  checkWriters(FILE, isRoot, (path) => (path === changed ? { ...OF_ROOT, ...access } : OF_ROOT));

test.each([FILE, '/etc/steppe', '/'])('root refuses a module if everyone can write to %s', (path) => {
  expect(() => check(path, { mode: 0o777 })).toThrow(`every user can write to ${path};`);
  expect(check(path, { mode: 0o777 }, false)).toBeUndefined();
});

test('another owner, or a group that can write, causes a warning', () => {
  expect(check(FILE, { uid: 1000 })).toEqual({ path: FILE, uid: 1000 });
  expect(check('/etc', { gid: 50, mode: 0o775 })).toEqual({ path: '/etc', gid: 50 });
});

test("a sticky directory and root's own group are safe", () => {
  expect(check('/etc', { mode: 0o1777 })).toBeUndefined();
  expect(check(FILE, { mode: 0o664 })).toBeUndefined();
});
