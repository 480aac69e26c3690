import { expect, test } from '@jest/globals';
import { largerHeapMib, type ProcessStart } from './heap-plan.js';

const GIB = 2 ** 30;
const LARGE: ProcessStart = { args: ['agent'], hasOwnLimit: false, memoryBytes: 64 * GIB, limitBytes: 4 * GIB };

test('the heap of an agent may take half of a large memory', () => {
  expect(largerHeapMib(LARGE)).toBe(32_768);
});

test.each<[string, Partial<ProcessStart>]>([
  ['the operator has set it', { hasOwnLimit: true }],
  ['it is half of the memory already', { memoryBytes: GIB, limitBytes: GIB / 2 }],
  ['the agent is for development', { args: ['agent', '-dev'] }],
  ['the configuration comes from a descriptor', { args: ['agent', '-config=/dev/fd/3'] }],
])('the limit stays if %s', (_, start) => {
  expect(largerHeapMib({ ...LARGE, ...start })).toBeUndefined();
});
