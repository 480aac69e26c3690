import type { StateReader, Table } from '@steppe/state';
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
