import { expect, test } from '@jest/globals';
import { unsafeTarget } from './root-dir.js';

test.each([
  [['/data', '/srv/data', '/database'], undefined],
  [['/local/link/x'], '/local/link/x'],
  [['/data/../alloc/data'], '/alloc/data'],
  [['/data/logs', '/data'], '/data/logs'],
  [['/proc/1/root/etc'], '/proc/1/root/etc'],
  [['/dev/shm', '/dev/fd/3'], '/dev/fd/3'],
  [['/dev/shm', '/dev'], '/dev/shm'],
  [['/'], '/'],
])('of volumes mounted at %j, %j is unsafe', (targets, expected) => {
  const mounts = targets.map(
    (target) => ({ source: '/srv', target, readOnly: false, propagation: 'private' }) as const,
  );
  expect(unsafeTarget(mounts)).toBe(expected);
});
