import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/runtime/simulation';
import { createTempDirectory } from '@steppe/testing';
import { CsiDirectory } from './csi-directory.js';
import { safeName } from './paths.js';

async function create(name = 'csi'): Promise<CsiDirectory> {
  const directory = new CsiDirectory(
    { directory: join(createTempDirectory(), name), nodeId: `${process.pid}` },
    new SimClock(),
  );
  await directory.preparePlugin('task', directory.base('dir'));
  return directory;
}

test('gives each ID a harmless file name of its own', () => {
  const names = ['', '.', '..', '../a', 'a/b', 'a:b', 'a,b', 'a_b', 'a\0', 'ü'.repeat(999), safeName('..')].map(
    safeName,
  );
  expect(new Set(names).size).toBe(names.length);
  for (const name of names) expect(name).toMatch(/^[\w~]{1,100}$/);
  expect(safeName('db-1.x[0]')).toBe('db-1.x[0]');
});

test('follows no symlink of a plugin', async () => {
  const [directory, outside] = [await create(), createTempDirectory()];
  mkdirSync(join(outside, 'empty'));
  symlinkSync(outside, join(directory.base('dir'), 'staging'));
  symlinkSync(outside, directory.socket('task'));
  expect(() => directory.create('dir', 'staging/default/data')).toThrow('symlink');
  directory.prune('dir', 'staging/empty');
  await directory.removeSocketDirectory('task');
  expect(readdirSync(outside)).toEqual(['empty']);
});

test('prunes only empty directories', async () => {
  const directory = await create();
  const parent = join(directory.base('dir'), 'per-alloc');
  for (const id of ['a', 'b']) directory.create('dir', `per-alloc/${id}/data`);
  writeFileSync(join(parent, 'a/data/file'), '');
  for (const id of ['a', 'b']) directory.prune('dir', `per-alloc/${id}/data/missing`);
  expect(readdirSync(parent, { recursive: true })).toEqual(['a', 'a/data', 'a/data/file']);
});

test('links a socket with a long path from the temporary directory', async () => {
  const directory = await create('x'.repeat(120));
  const link = dirname(directory.shortSocket('task'));
  await directory.linkSocket('task');
  expect(link).not.toContain('x'.repeat(120));
  expect(realpathSync(link)).toBe(dirname(directory.socket('task')));
  await directory.removeSocketDirectory('task');
  await directory.close();
  expect(existsSync(dirname(link))).toBe(false);
});
