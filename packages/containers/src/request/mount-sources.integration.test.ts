import { beforeEach, describe, expect, test } from '@jest/globals';
import { reservePrivateDir } from '@steppe/client/internal';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { exampleTask } from '../testing/example-task.js';
import { MountSources } from './mount-sources.js';

const mayMount = process.getuid?.() === 0 && spawnSync('unshare', ['--mount', 'true']).status === 0;

let dir = '';
let taskFolder = '';
beforeEach(() => {
  dir = createTempDirectory();
  ({ taskFolder } = exampleTask(dir));
});

const at = (path: string): string => resolve(taskFolder, path);
const sourceOf = (path: string, isWritable = true) => ({ path: at(path), shown: path, isWritable, create: true });
const withoutPins = (path: string, isWritable = true): string =>
  new MountSources({ taskFolder, canMount: false }).resolve(sourceOf(path, isWritable));

test('the engine gets an existing path without symlinks', () => {
  symlinkSync('../../alloc', at('local/shared'));
  expect(withoutPins('local/shared/new')).toBe(at('../alloc/new'));
  expect(existsSync(at('../alloc/new'))).toBe(true);
});

test.each(['.', '..', 'local/up', 'local/out', 'local/out/new', 'local/colon', '.steppe/x', '../new', '../..'])(
  '%s cannot be mounted',
  (path) => {
    symlinkSync('..', at('local/up'));
    symlinkSync(dir, at('local/out'));
    mkdirSync(at('local/out:/x'), { recursive: true });
    symlinkSync('out:/x', at('local/colon'));
    expect(() => withoutPins(path, false)).toThrow('volumes are not enabled; cannot mount host path');
    expect([readdirSync(dir).length, readdirSync(at('..')).length]).toEqual([1, 2]);
  },
);

test('private can be mounted, unless it is reserved for a Vault token', () => {
  expect(withoutPins('private')).toBe(at('private'));
  reservePrivateDir(taskFolder);
  symlinkSync('../private', at('local/link'));
  for (const path of ['private', 'private/vault_token', 'local/link']) {
    expect(() => withoutPins(path, false)).toThrow('it is reserved for the Vault token');
  }
});

const testOnLinux = skipUnless(test, process.platform === 'linux', 'needs Linux');

const testWithNamespaces = skipUnless(test, mayMount, 'needs root and namespaces');

describe('beside another task', () => {
  beforeEach(() => void exampleTask(dir, {}, { taskName: 'other' }));

  testOnLinux('a path that it can replace needs a pin', () => {
    expect(['../alloc', 'local/site'].map((path) => withoutPins(path))).toEqual([at('../alloc'), at('local/site')]);
    expect(() => withoutPins('../alloc/data')).toThrow('another task could replace it');
    expect(() => withoutPins('../other/local')).toThrow('must be mounted read-only');
  });

  testWithNamespaces('a pinned path keeps leading to the same files', async () => {
    mkdirSync(at('../alloc/data'));
    writeFileSync(at('../alloc/data/file'), 'inside');
    const sources = new MountSources({ taskFolder, canMount: true });
    const [directory = '', file = ''] = ['../alloc/data', '../alloc/data/file'].map((path) =>
      sources.resolve(sourceOf(path)),
    );
    renameSync(at('../alloc/data'), at('../alloc/moved'));
    symlinkSync('/etc', at('../alloc/data'));
    await sources.pin();
    expect([readdirSync(directory), readFileSync(file, 'utf8')]).toEqual([['file'], 'inside']);
    await sources.release();
    expect([directory, file, at('../alloc/moved/file')].map(existsSync)).toEqual([false, false, true]);
  });
});
