import { beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, readFileSync, statSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readTaskFile, writeTaskFile } from './task-file.js';
import { taskPath } from './task-path.js';

const directories = {
  root: '/allocs/a/web',
  local: '/allocs/a/web/local',
  secrets: '/allocs/a/web/secrets',
  shared: '/allocs/a/alloc',
  logs: '/allocs/a/alloc/logs',
};
const isolated = {
  folders: () => directories,
  folderNames: () => ({ shared: '/alloc', local: '/local', secrets: '/secrets' }),
};
const plain = { folders: () => directories, folderNames: () => directories };

describe('a path in a job', () => {
  test.each([
    ['local/a.conf', 'web', 'local/a.conf'],
    ['a.conf', 'web', 'a.conf'],
    ['../alloc/data/a', 'alloc', 'data/a'],
    ['/local/a', 'web', 'local/a'],
    ['/alloc/a', 'alloc', 'a'],
    ['/etc/app.conf', 'web', 'etc/app.conf'],
    ['/../../x', 'web', 'x'],
  ])('%s is in %s at %s', (path, root, expected) => {
    expect(taskPath(path, isolated, 'below')).toEqual({ root: `/allocs/a/${root}`, path: expected });
  });

  test('may use the directories of the node for tasks that see them', () => {
    expect(taskPath(`${directories.local}/a`, plain, 'refused')).toEqual({ root: directories.root, path: 'local/a' });
    expect(taskPath(`${directories.shared}/a`, plain, 'refused')).toEqual({ root: directories.shared, path: 'a' });
  });

  test.each(['../../x', '../other/local/a', 'local/../../../x', '..', '.steppe/run.json'])('%s leads out', (path) => {
    expect(taskPath(path, isolated, 'below')).toBeUndefined();
  });

  test('of a source may not be absolute elsewhere', () => {
    expect(taskPath('/etc/passwd', isolated, 'refused')).toBeUndefined();
    expect(taskPath('/local/../../etc/passwd', isolated, 'refused')).toBeUndefined();
  });
});

describe('a file of a task', () => {
  let root = '';
  beforeEach(() => {
    root = createTempDirectory();
  });

  test('is replaced only if its content is new, with its permissions', async () => {
    const place = { root, path: 'local/deep/a.conf' };
    expect(await writeTaskFile(place, Buffer.from('one'), { mode: 0o640 })).toBe(true);
    const file = join(root, place.path);
    const { ino } = statSync(file);
    expect(await writeTaskFile(place, Buffer.from('one'), { mode: 0o600 })).toBe(false);
    expect([statSync(file).ino, statSync(file).mode & 0o777]).toEqual([ino, 0o600]);
    expect(await writeTaskFile(place, Buffer.from('two'), { mode: 0o600 })).toBe(true);
    expect((await readTaskFile(place))?.toString()).toBe('two');
  });

  test('is not read above a limit', async () => {
    writeFileSync(join(root, 'huge'), '');
    truncateSync(join(root, 'huge'), 2 ** 36);
    await expect(readTaskFile({ root, path: 'huge' })).rejects.toThrow('huge is larger than 32 MiB');
    expect(await writeTaskFile({ root, path: 'huge' }, Buffer.from('small'), { mode: 0o644 })).toBe(true);
  });

  test('never leads out of its directory, whatever links the task makes', async () => {
    const outside = createTempDirectory();
    mkdirSync(join(root, 'local'));
    writeFileSync(join(outside, 'secret'), 'secret');
    symlinkSync(outside, join(root, 'local/way'));
    symlinkSync(join(outside, 'secret'), join(root, 'local/link'));
    await expect(writeTaskFile({ root, path: 'local/way/a' }, Buffer.from('x'), { mode: 0o644 })).rejects.toThrow(
      `${root}/local/way is not a directory`,
    );
    expect(await readTaskFile({ root, path: 'local/way/secret' })).toBeUndefined();
    expect(await readTaskFile({ root, path: 'local/link' })).toBeUndefined();
    // The link itself is replaced.
    expect(await writeTaskFile({ root, path: 'local/link' }, Buffer.from('new'), { mode: 0o644 })).toBe(true);
    expect([readFileSync(join(root, 'local/link'), 'utf8'), readFileSync(join(outside, 'secret'), 'utf8')]).toEqual([
      'new',
      'secret',
    ]);
  });
});
