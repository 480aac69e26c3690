import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { existsSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DiskAllocDirs } from '../alloc-fs/alloc-dirs.js';
import { chooseAllocParents } from './former-alloc-dir.js';

const [OLD = '', NEW = '', FOREIGN = ''] = [1, 2, 3].map((n) => `5e8a1f2c-0000-4000-8000-00000000000${n}`);
const OTHER_DEVICE = '/dev/shm';

let [data, current, former] = ['', '', ''];
beforeEach(async () => {
  data = createTempDirectory();
  [current, former] = [join(data, 'alloc'), join(data, 'client', 'alloc')];
  mkdirSync(join(data, 'client'), { mode: 0o700 });
  await new DiskAllocDirs(former).make(OLD, ['web']);
});

const upgraded = (directory = current): DiskAllocDirs =>
  new DiskAllocDirs(chooseAllocParents(directory, former).parents, {
    above: [data, join(data, 'client')],
  });
const listed = async (directories: DiskAllocDirs) =>
  (await directories.list()).map(({ allocId }) => allocId).toSorted();

test('old allocations stay, hand their disks to new ones, and are removed', async () => {
  writeFileSync(join(former, OLD, 'web/local/kept'), '');
  const directories = upgraded();
  directories.disks.takeOver(OLD, NEW);
  await directories.make(NEW, ['web']);
  directories.disks.install(NEW, ['web']);
  const restarted = upgraded();
  expect([restarted.root(OLD), restarted.root(NEW)]).toEqual([join(former, OLD), join(current, NEW)]);
  expect([readdirSync(join(current, NEW, 'web/local')), restarted.disks.holderOf(OLD)]).toEqual([['kept'], NEW]);
  expect(await listed(restarted)).toEqual([OLD, NEW]);
  await restarted.remove(OLD);
  expect([await listed(restarted), await listed(upgraded())]).toEqual([[NEW], [NEW]]);
});

test('other users can pass the new directory, but neither list it nor enter the state', async () => {
  const directories = upgraded();
  await directories.make(NEW, ['web']);
  await directories.share(NEW);
  const modeOf = (path: string): number => statSync(path).mode & 0o066;
  expect([modeOf(current), statSync(join(data, 'client')).mode & 0o077]).toEqual([0, 0]);
  expect(statSync(join(current, '.steppe')).mode & 0o077).toBe(0);
});

test('allocations that Nomad has left in the new directory are not listed', async () => {
  mkdirSync(join(current, FOREIGN, 'web'), { recursive: true });
  expect(await listed(upgraded())).toEqual([OLD]);
});

test('a symlink from the new directory to the old one changes no path', async () => {
  symlinkSync(former, current);
  await upgraded().make(NEW, ['web']);
  expect([OLD, NEW].map((id) => upgraded().root(id))).toEqual([join(former, OLD), join(former, NEW)]);
});

const hasOtherDevice = existsSync(OTHER_DEVICE) && statSync(OTHER_DEVICE).dev !== statSync(tmpdir()).dev;

const testWithOtherDevice = skipUnless(test, hasOtherDevice, 'needs a second file system');

testWithOtherDevice('on another file system, the old directory is used until it is empty', async () => {
  const far = createTempDirectory(OTHER_DEVICE);
  expect(upgraded(far).root(NEW)).toBe(join(former, NEW));
  await upgraded(far).remove(OLD);
  expect(upgraded(far).root(NEW)).toBe(join(far, NEW));
});
