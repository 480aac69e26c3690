import { beforeEach, expect, test } from '@jest/globals';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import {
  closeSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { RotatingFile } from './rotating-file.js';

let root: string;
let directory: string;
beforeEach(() => {
  root = createTempDirectory();
  directory = join(root, 'logs');
});

const open = (maxFiles = 3): RotatingFile =>
  new RotatingFile({ folder: directory, name: 'main.stdout', maxFiles, maxBytes: 4 });
const content = (): Readonly<Record<string, string>> =>
  Object.fromEntries(
    readdirSync(directory, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => [name.replace('main.stdout.', ''), readFileSync(join(directory, name), 'utf8')]),
  );

test('keeps the newest files, each up to the size limit', () => {
  const file = open(2);
  file.write(Buffer.from('aaaabbbbcc'));
  expect(content()).toEqual({ 1: 'bbbb', 2: 'cc' });
  open(2).write(Buffer.from('ccdd'));
  expect(content()).toEqual({ 2: 'cccc', 3: 'dd' });
});

test('rotates later without losing data if the next file could not be created', () => {
  const file = open();
  file.write(Buffer.from('aaaa'));
  rmSync(directory, { recursive: true });
  // No file can be created in this directory.
  writeFileSync(directory, '');
  for (let i = 0; i < 5; i += 1) file.write(Buffer.from('lost'));
  rmSync(directory);
  file.close();
  file.write(Buffer.from('bbbbcc'));
  expect(content()).toEqual({ 0: 'bbbb', 1: 'cc' });
});

const testOnLinux = skipUnless(test, process.platform === 'linux', 'needs Linux');

testOnLinux('continues after its file descriptor was closed from outside', () => {
  const file = open();
  file.write(Buffer.from('aa'));
  const descriptor = readdirSync('/proc/self/fd').find((name) => {
    try {
      return readlinkSync(`/proc/self/fd/${name}`) === join(directory, 'main.stdout.0');
    } catch {
      return false;
    }
  });
  closeSync(Number(descriptor));
  file.write(Buffer.from('xx'));
  file.write(Buffer.from('bbcc'));
  expect(content()).toEqual({ 0: 'aabb', 1: 'cc' });
});

test('skips files that a task has put in its way', () => {
  writeFileSync(join(root, 'precious'), 'mine');
  mkdirSync(directory);
  linkSync(join(root, 'precious'), join(directory, 'main.stdout.0'));
  const file = open(9);
  mkdirSync(join(directory, 'main.stdout.2'));
  file.write(Buffer.from('aaaabb'));
  expect(content()).toEqual({ 0: 'mine', 1: 'aaaa', 3: 'bb' });
  expect(readFileSync(join(root, 'precious'), 'utf8')).toBe('mine');
});

test('a file that cannot be rotated stops at twice its limit', () => {
  const file = open();
  for (let number = 1; number <= 100; number += 1) mkdirSync(join(directory, `main.stdout.${number}`));
  file.write(Buffer.from('aaaabbbbcccc'));
  expect(content()).toEqual({ 0: 'aaaabbbb' });
});

test('stops writing to a file that was deleted with its directory', () => {
  const file = open();
  rmSync(directory, { recursive: true });
  file.write(Buffer.from('aaaabbbbc'));
  file.write(Buffer.from('dd'));
  expect(content()).toEqual({ 0: 'dd' });
});
