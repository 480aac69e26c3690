import { expect, test } from '@jest/globals';
import { restMsAfter } from './rest-time.js';

const rows = (length: number) => Array.from({ length }, () => ({}));

test.each([
  ['nothing', 500, null],
  ['a page', 500, rows(100)],
  ['2,000 host volumes', 4_000, rows(2_000)],
  ['1,000 services in two namespaces', 2_000, [{ Services: rows(400) }, { Services: rows(600) }]],
  ['a huge list', 10_000, rows(20_000)],
])('after reading %s, a page rests for %i ms', (_, ms, value) => {
  expect(restMsAfter(value)).toBe(ms);
});
