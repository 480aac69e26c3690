import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { wildcardMatcher } from './wildcard.js';

test('agrees with a regular expression', () => {
  fc.assert(
    fc.property(fc.stringMatching(/^[ab*]{0,5}$/), fc.stringMatching(/^[ab]{0,5}$/), (pattern, text) => {
      expect(wildcardMatcher(pattern)(text)).toBe(new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(text));
    }),
    { numRuns: 1_000 },
  );
});
