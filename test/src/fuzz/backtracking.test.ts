// These tests of `@steppe/values` are here because `@steppe/testing` depends on that package.
import { expect, test } from '@jest/globals';
import { inBoundedTime, inLinearTime } from '@steppe/testing';
import { compilePattern } from '@steppe/values';
import { wildcardMatcher } from '@steppe/values/internal';

test.each(['^(a+)+$', '^(a|a)*$', '^(a|aa)+$', '^(.*)*x$', '(a?){25}a{25}$'])(
  'the pattern %s takes linear time, although it causes catastrophic backtracking in other engines',
  (expression) => {
    const pattern = compilePattern(expression);
    expect(inLinearTime(20_000, (size) => pattern?.test(`${'a'.repeat(size)}!`))).toBe(false);
  },
);

test('a wildcard does not backtrack', () => {
  expect(inBoundedTime(() => wildcardMatcher(`${'*a'.repeat(100)}*b*`)('a'.repeat(1_000)))).toBe(false);
});
