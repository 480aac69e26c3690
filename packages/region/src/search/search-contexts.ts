import { regionError } from '../errors.js';
import { SEARCH_CONTEXTS } from './built-in-contexts.js';
import { EXTRA_CONTEXTS } from './extra-contexts.js';
import type { SearchContext } from './search-context.js';
import type { SearchScope } from './search-scope.js';

const EXTRA: readonly SearchContext[] = Object.values(EXTRA_CONTEXTS);

/**
 * The contexts of a request that the caller may search.
 * @throws SEARCH_CONTEXT_UNKNOWN, PERMISSION_DENIED if the request names a context that the caller may not search
 */
export function searchContexts(
  name: string,
  scope: SearchScope,
  known: readonly SearchContext[] = Object.values(SEARCH_CONTEXTS),
): readonly SearchContext[] {
  if (name === 'all' || name === '') return known.filter((each) => !EXTRA.includes(each) && each.isOpen(scope));
  const wanted = known.filter((each) => each.name === name);
  if (wanted.length === 0) {
    const names = new Set(known.map((each) => each.name));
    throw regionError('SEARCH_CONTEXT_UNKNOWN', [...names].toSorted(), name);
  }
  if (wanted.some(({ isOpen }) => !isOpen(scope))) throw regionError('PERMISSION_DENIED');
  return wanted;
}
