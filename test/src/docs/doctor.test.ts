import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { CHECKS } from '../../../packages/operations/src/diagnosis/checks/all-checks.js';

test('the page lists exactly the checks of steppe doctor, in their order', () => {
  const page = readFileSync(new URL('../../../docs/operating/doctor.md', import.meta.url), 'utf8');
  const listed = [...page.matchAll(/^\| `([a-z]+\.[a-z-]+)` \|/gm)].map(([, id]) => id);
  expect(listed).toEqual(CHECKS.map(({ id }) => id));
});
