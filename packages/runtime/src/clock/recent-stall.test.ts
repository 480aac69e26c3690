import { expect, test } from '@jest/globals';
import { explainStalls, stallCause } from './recent-stall.js';

function causeOf(durationMs: number, agoMs: number): string | undefined {
  const end = explainStalls(() => ({ endedAtMs: performance.now() - agoMs, durationMs, place: 'at spin' }));
  try {
    return stallCause()?.cause;
  } finally {
    end();
  }
}

test('a stall explains failures for a time that grows with its length, up to a limit', () => {
  expect(causeOf(45_000, 10_000)).toBe('this agent was stalled for 45.0s at spin');
  expect([causeOf(1_000, 10_000), causeOf(600_000, 31_000), stallCause()]).toEqual([undefined, undefined, undefined]);
});
