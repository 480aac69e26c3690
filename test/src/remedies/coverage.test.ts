import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { CHECKS } from '../../../packages/operations/src/diagnosis/checks/all-checks.js';

/** The checks that must list their remedies. */
const TESTED = /^(?:servers\.|nodes\.|csi\.|jobs\.volumes)/;

test('every remedy of doctor for servers, nodes and volumes is followed by a test', () => {
  const sources = readdirSync(new URL('.', import.meta.url))
    .filter((name) => name.endsWith('.system.test.ts'))
    .map((name) => readFileSync(new URL(name, import.meta.url), 'utf8'));
  const cured = new Set(Array.from(sources.join('').matchAll(/\.cure\('([^']+)'/g), ([, name]) => name));
  const names = CHECKS.flatMap(({ id, kinds = [] }) => kinds.map((kind) => `${id}/${kind}`));
  expect(CHECKS.filter(({ id, kinds }) => TESTED.test(id) && kinds === undefined).map(({ id }) => id)).toEqual([]);
  expect(names.filter((name) => !cured.has(name))).toEqual([]);
});
