import { expect, test } from '@jest/globals';
import { sandboxMountProblem } from './mounts.js';

test.each([
  [['/data', '/data/logs', '/alloc/data', '/dev/shm', '/dev/shm/a'], false, undefined],
  [['/proc/1/root/etc'], false, '/proc/1/root/etc'],
  [['/dev/shm', '/dev/fd/3'], false, '/dev/fd/3'],
  [['/dev/shmem'], false, '/dev/shmem'],
  [['/'], false, 'at /,'],
  [['/dev/disk0', '/srv/disk'], true, undefined],
  [['/local/disk'], true, 'a block device cannot be mounted at /local/disk'],
  [['/dev/shm/disk'], true, '/dev/shm/disk'],
])('of the targets %j (devices: %j), %j is refused', (targets, isDevice, refused) => {
  const problem = sandboxMountProblem(targets.map((target) => ({ target, isDevice, propagation: 'private' })));
  expect(problem).toEqual(refused && expect.stringContaining(refused));
});
