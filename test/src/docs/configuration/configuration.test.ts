import { expect, test } from '@jest/globals';
import { isUnset } from './cells.js';
import { DESCRIBED_KEYS } from './page.js';
import { SCHEMA_KEYS } from './schema-keys.js';

test('every key with an effect is described once, and nothing else is', () => {
  expect(DESCRIBED_KEYS.map(({ path }) => path).toSorted()).toEqual([...SCHEMA_KEYS.keys()].toSorted());
});

test('no description replaces a default that the code has', () => {
  const withDefault = new Set([...SCHEMA_KEYS].filter(([, key]) => !isUnset(key)).map(([path]) => path));
  expect(DESCRIBED_KEYS.filter(({ path, unset }) => unset !== undefined && withDefault.has(path))).toEqual([]);
});
