import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { linkSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Directory, using } from './directory.js';
import { openForAppend, readRegular, updateFile } from './regular-file.js';

const testAsRoot = skipUnless(test, process.getuid?.() === 0, 'needs root');

let path = '';
let directory: Directory;
beforeEach(() => {
  path = createTempDirectory();
  directory = Directory.open(path);
});
afterEach(() => {
  directory.close();
});

const read = (name: string, maxBytes = 10) => using(directory.entry(name), (file) => readRegular(file, maxBytes));

test('a file is read up to a limit, and errors name its ordinary path', async () => {
  writeFileSync(join(path, 'file'), '12345');
  expect(String(await read('file', 5))).toBe('12345');
  await expect(read('file', 4)).rejects.toThrow(`${path}/file is larger than 4 bytes`);
  expect(() => directory.entry('missing')).toThrow(`open '${path}/missing'`);
});

test.each(['', '.', '..', 'a/b', 'a\0'])('%j is not a name in a directory', (name) => {
  expect(() => directory.entry(name)).toThrow('not a file name');
});

test('a named pipe is neither read nor written, and nothing waits for it', async () => {
  spawnSync('mkfifo', [join(path, 'pipe')]);
  await expect(read('pipe')).rejects.toThrow('is not a regular file');
  expect(openForAppend(directory, 'pipe', undefined)).toBeUndefined();
  expect(await updateFile(directory, 'pipe', Buffer.from('new'), { mode: 0o644 })).toBe(true);
  expect(readdirSync(path)).toEqual(['pipe']);
  expect(readFileSync(join(path, 'pipe'), 'utf8')).toBe('new');
});

testAsRoot('a hard link gives no access to a private file', async () => {
  writeFileSync(join(path, 'private'), 'same', { mode: 0o600 });
  linkSync(join(path, 'private'), join(path, 'link'));
  await expect(read('link')).rejects.toThrow('is a hard link to a private file of root');
  expect(openForAppend(directory, 'link', undefined)).toBeUndefined();
  expect(() => using(directory.entry('link'), (link) => link.chown({ uid: 1, gid: 1 }))).toThrow('is a link');
  await updateFile(directory, 'link', Buffer.from('same'), { mode: 0o777 });
  expect(statSync(join(path, 'private')).mode & 0o777).toBe(0o600);
});

test('a job cannot have a setuid program written', async () => {
  for (const isNew of [true, false]) {
    expect(await updateFile(directory, 'program', Buffer.from('code'), { mode: 0o6755 })).toBe(isNew);
    expect(statSync(join(path, 'program')).mode & 0o7777).toBe(0o755);
  }
});

test.each([true, false])(
  'a file keeps its inode only on request (%p), and loses bits that a task has set',
  async (keepInode) => {
    const file = join(path, 'file');
    writeFileSync(file, 'a longer text', { mode: 0o4555 });
    const { ino } = statSync(file);
    expect(await updateFile(directory, 'file', Buffer.from('new'), { mode: 0o400, keepInode })).toBe(true);
    const after = statSync(file);
    expect([readFileSync(file, 'utf8'), after.mode & 0o7777, after.ino === ino]).toEqual(['new', 0o400, keepInode]);
  },
);

test.each([linkSync, symlinkSync])('keeping the inode never writes through a link (%#)', async (link) => {
  writeFileSync(join(path, 'foreign'), 'kept');
  link(join(path, 'foreign'), join(path, 'file'));
  await updateFile(directory, 'file', Buffer.from('new'), { mode: 0o644, keepInode: true });
  expect(['foreign', 'file'].map((name) => readFileSync(join(path, name), 'utf8'))).toEqual(['kept', 'new']);
});

testAsRoot('a file with the same content gets its new owner', async () => {
  writeFileSync(join(path, 'file'), 'same');
  expect(await updateFile(directory, 'file', Buffer.from('same'), { mode: 0o644, uid: 12 })).toBe(false);
  expect(statSync(join(path, 'file'))).toMatchObject({ uid: 12, gid: 0 });
});
