import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { chmodSync, linkSync, mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeExecutable } from './make-executable.js';

let base: string;
beforeEach(() => {
  base = createTempDirectory();
  mkdirSync(at('a/web/local'), { recursive: true });
});

const at = (path: string): string => join(base, path);
const readMode = (path: string): number => statSync(at(path)).mode & 0o7777;

function create(path: string, mode = 0o644): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), '');
  chmodSync(at(path), mode);
}

test.each([
  ['a/web/local/tool', '644', '755'],
  ['a/web/tool', '640', '750'],
  ['a/web/secrets/tool', '600', '700'],
  ['a/alloc/data/tool', '744', '755'],
  ['a/alloc/tool', '6644', '755'],
  ['a/other/local/tool', '644', '644'],
  ['a/web/.steppe/run.json', '644', '644'],
  ['b/web/local/tool', '644', '644'],
])('%s with the mode %s ends with %s', (path, before, after) => {
  create(path, Number.parseInt(before, 8));
  makeExecutable(at('a/web'), at(path));
  expect(readMode(path).toString(8)).toBe(after);
});

test('follows a symlink within the directories of the task', () => {
  create('a/web/local/v2/tool');
  symlinkSync('v2', at('a/web/local/current'));
  makeExecutable(at('a/web'), at('a/web/local/current/tool'));
  expect(readMode('a/web/local/v2/tool')).toBe(0o755);
});

test.each(['node/file', 'a/other/local/file'])('no link reaches %s', (target) => {
  create(target);
  symlinkSync(at(target), at('a/web/local/absolute'));
  symlinkSync(`../../../${dirname(target)}`, at('a/web/local/relative'));
  for (const name of ['absolute', 'relative/file', 'missing']) makeExecutable(at('a/web'), at(`a/web/local/${name}`));
  linkSync(at(target), at('a/web/local/hard'));
  makeExecutable(at('a/web'), at('a/web/local/hard'));
  expect(readMode(target)).toBe(0o644);
});
