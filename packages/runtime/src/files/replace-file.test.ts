import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createFileSync, replaceFile, replaceFileSync } from './replace-file.js';

let directory: string;
let file: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'steppe-replace-'));
  file = join(directory, 'file');
  writeFileSync(file, 'old');
});
afterEach(() => rmSync(directory, { recursive: true }));

const contents = () =>
  Object.fromEntries(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]));
const chunks = (text: string) => Readable.from([text.slice(0, 1), text.slice(1)].map((part) => Buffer.from(part)));
const fail = () => {
  throw new Error('failed');
};

type Replace = (path: string, text: string, options?: Parameters<typeof replaceFile>[2]) => Promise<void>;

describe.each<[string, Replace]>([
  ['a string', replaceFile],
  ['a string, blocking', async (...args) => replaceFileSync(...args)],
  ['chunks', (path, text, options) => replaceFile(path, chunks(text), options)],
  ['a stream', (path, text, options) => replaceFile(path, (out) => pipeline(chunks(text), out), options)],
])('with %s', (_, replace) => {
  test.each([0, 3, 300_000])('writes %d characters into a private file', async (length) => {
    await replace(file, 'é'.repeat(length));
    expect([contents(), statSync(file).mode & 0o777]).toEqual([{ file: 'é'.repeat(length) }, 0o600]);
  });

  test('ignores the umask for a given mode', async () => {
    await replace(file, 'new', { mode: 0o666 });
    expect(statSync(file).mode & 0o777).toBe(0o666);
  });

  test('a failure leaves only the old file', async () => {
    await expect(replace(file, 'new', { prepare: fail })).rejects.toThrow('failed');
    expect(contents()).toEqual({ file: 'old' });
  });

  test('follows no symlink, at the path or as a leftover', async () => {
    for (const name of ['link', 'link.new']) symlinkSync(file, join(directory, name));
    await replace(join(directory, 'link'), 'new');
    expect(contents()).toEqual({ file: 'old', link: 'new' });
  });
});

test('a producer that fails during a write leaves only the old file', async () => {
  await expect(replaceFile(file, async (out) => [out.write('partial'), fail()])).rejects.toThrow('failed');
  expect(contents()).toEqual({ file: 'old' });
});

test('createFileSync never replaces a file', () => {
  expect(() => createFileSync(file, 'new')).toThrow('EEXIST');
  createFileSync(join(directory, 'other'), 'new');
  expect(contents()).toEqual({ file: 'old', other: 'new' });
});
