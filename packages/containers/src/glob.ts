import { wildcardMatcher } from '@steppe/values/internal';

/** Whether `text` matches one of the patterns, in which `*` stands for any characters. */
export const matchesAny = (patterns: readonly string[], text: string): boolean =>
  patterns.some((pattern) => wildcardMatcher(pattern)(text));
