import { afterAll, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { makeDirectoryDurably, makeDirectoryDurablySync } from './sync-directory.js';

const root = mkdtempSync(join(tmpdir(), 'steppe-'));
afterAll(() => rmSync(root, { recursive: true }));

test('creates a directory with its parents, also by a relative path, and says whether it is new', () => {
  const path = join(root, 'a', 'b');
  expect(makeDirectoryDurablySync(relative('.', path), 0o700)).toBe(true);
  expect(statSync(path).mode & 0o777).toBe(0o700);
  expect(makeDirectoryDurablySync(path)).toBe(false);
});

test('concurrent calls create one directory with its parents', async () => {
  const path = join(root, 'c', 'd');
  await Promise.all([makeDirectoryDurably(path, 0o700), makeDirectoryDurably(path, 0o700)]);
  expect(statSync(path).mode & 0o777).toBe(0o700);
});
