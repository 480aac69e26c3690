import { expect, test } from '@jest/globals';
import { heapFlagMib } from './heap-limit.js';

test.each([
  ['', [], undefined],
  ['--max-semi-space-size=4', [], undefined],
  ['--no-warnings --max_old_space_size=300', [], 300],
  ['--max-old-space-size=300', ['--max-old-space-size=500'], 500],
  ['', ['--max-old-space-size=0'], undefined],
])('the heap flag of NODE_OPTIONS=%j and the arguments %j is %s', (options, execArgv, mib) => {
  expect(heapFlagMib({ env: { NODE_OPTIONS: options }, execArgv })).toBe(mib);
});
