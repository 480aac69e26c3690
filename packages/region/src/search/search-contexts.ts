import type { StateReader, Table } from '@steppe/state';
import { regionError } from '../errors.js';
import { SEARCH_CONTEXTS } from './built-in-contexts.js';
import type { SearchScope } from './search-scope.js';

/** A name in an object, such as that of a task in a job. */
export interface NamedMatch {
  /** The key under which the reply lists it. */
  readonly kind: string;
  readonly id: string;
  /** Its location, from the outermost object to the innermost. */
  readonly scope: readonly string[];
}

/** A kind of object that can be searched for. */
export interface SearchContext {
  /** Name in requests and replies. */
  readonly name: string;
  readonly table: Table;
  /** Whether the caller may search this kind. */
  readonly isOpen: (scope: SearchScope) => boolean;
  /** Ids with a prefix that the caller may read, in order; read lazily. */
  readonly ids: (reader: StateReader, prefix: string, scope: SearchScope) => Iterable<string>;
  /** The names in each object that the caller may read, for fuzzy search. Without it, fuzzy search matches id prefixes. */
  readonly names?: (reader: StateReader, scope: SearchScope) => Iterable<readonly NamedMatch[]>;
}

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
