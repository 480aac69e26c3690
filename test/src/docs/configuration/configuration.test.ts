import { expect, test } from '@jest/globals';
import { readFileSync, writeFileSync } from 'node:fs';
import { isUnset } from './cells.js';
import { configurationPage, DESCRIBED_KEYS } from './page.js';
import { SCHEMA_KEYS } from './schema-keys.js';

const FILE = new URL('../../../../docs/reference/configuration.md', import.meta.url);

test('every key with an effect is described once, and nothing else is', () => {
  expect(DESCRIBED_KEYS.map(({ path }) => path).toSorted()).toEqual([...SCHEMA_KEYS.keys()].toSorted());
});

test('no description replaces a default that the code has', () => {
  const withDefault = new Set([...SCHEMA_KEYS].filter(([, key]) => !isUnset(key)).map(([path]) => path));
  expect(DESCRIBED_KEYS.filter(({ path, unset }) => unset !== undefined && withDefault.has(path))).toEqual([]);
});

/** `UPDATE_DOCS=1` writes the page before it compares it. */
test('docs/reference/configuration.md is up to date', () => {
  if (process.env['UPDATE_DOCS'] === '1') writeFileSync(FILE, configurationPage());
  expect(readFileSync(FILE, 'utf8')).toBe(configurationPage());
});
