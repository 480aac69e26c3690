import { compilePattern } from '@steppe/values';
import { patternSize } from '@steppe/values/internal';
import type { QueryFilter } from '../wire/serf-message.js';

/** No honest query has more filters. */
const MAX_FILTERS = 32;
/** All patterns of a query together, in characters and in steps. */
const MAX_PATTERN_LENGTH = 4_096;
const MAX_PATTERN_SIZE = 10_000;

/** Whether a member passes all filters of a query. A filter that cannot be evaluated excludes every member. */
export function passesFilters(
  filters: readonly QueryFilter[],
  member: { readonly name: string; readonly tags: Readonly<Record<string, string>> },
): boolean {
  return filters.length <= MAX_FILTERS && isAffordable(filters) && filters.every((filter) => passes(filter, member));
}

function isAffordable(filters: readonly QueryFilter[]): boolean {
  const patterns = filters.flatMap((filter) => (filter.type === 'tag' ? [filter.expression] : []));
  if (patterns.join('').length > MAX_PATTERN_LENGTH) return false;
  return patterns.reduce((sum, pattern) => sum + patternSize(pattern), 0) <= MAX_PATTERN_SIZE;
}

function passes(filter: QueryFilter, { name, tags }: Parameters<typeof passesFilters>[1]): boolean {
  switch (filter.type) {
    case 'node':
      return filter.names.includes(name);
    case 'tag': {
      const value = Object.hasOwn(tags, filter.tag) ? (tags[filter.tag] as string) : '';
      return compilePattern(filter.expression)?.test(value) ?? false;
    }
    case 'unknown':
      return false;
  }
}
