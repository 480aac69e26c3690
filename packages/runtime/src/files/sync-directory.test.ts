import { afterAll, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { makeDirectoryDurably } from './sync-directory.js';

const root = mkdtempSync(join(tmpdir(), 'steppe-'));
afterAll(() => rmSync(root, { recursive: true }));

test('creates a directory with its parents, also by a relative path, and says whether it is new', () => {
  const path = join(root, 'a', 'b');
  expect(makeDirectoryDurably(relative('.', path), 0o700)).toBe(true);
  expect(statSync(path).mode & 0o777).toBe(0o700);
  expect(makeDirectoryDurably(path)).toBe(false);
});
