import { regionError } from '../errors.js';
import { SEARCH_CONTEXTS } from './built-in-contexts.js';
import type { SearchContext } from './search-context.js';
import type { SearchScope } from './search-scope.js';

/** Kinds that clients request but Steppe does not have. */
const UNSUPPORTED: readonly string[] = ['host_volumes', 'plugins', 'volumes'];

/**
 * The contexts of a request that the caller may search; none for kinds that Steppe does not have.
 * @throws SEARCH_CONTEXT_UNKNOWN, PERMISSION_DENIED if the request names a context that the caller may not search
 */
export function searchContexts(
  name: string,
  scope: SearchScope,
  known: readonly SearchContext[] = Object.values(SEARCH_CONTEXTS),
): readonly SearchContext[] {
  if (name === 'all' || name === '') return known.filter(({ isOpen }) => isOpen(scope));
  const wanted = known.filter((each) => each.name === name);
  if (wanted.length === 0 && !UNSUPPORTED.includes(name)) {
    throw regionError('SEARCH_CONTEXT_UNKNOWN', [...known.map((each) => each.name), ...UNSUPPORTED].toSorted(), name);
  }
  if (wanted.some(({ isOpen }) => !isOpen(scope))) throw regionError('PERMISSION_DENIED');
  return wanted;
}
