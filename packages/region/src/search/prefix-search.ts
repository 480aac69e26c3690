import type { Steps } from '@steppe/runtime/internal';
import type { StateReader } from '@steppe/state';
import { firstOf } from './scan.js';
import type { SearchContext } from './search-context.js';
import type { SearchScope } from './search-scope.js';

/** Search results by kind, and whether a kind has more. */
export interface Found<Match> {
  readonly matches: Readonly<Record<string, readonly Match[] | null>>;
  readonly truncations: Readonly<Record<string, boolean>>;
}

/** Maximum number of ids of one kind in a reply. */
const LIMIT = 20;

/** Finds the first ids of each kind that begin with a prefix. */
export function* prefixSearchSteps(
  reader: StateReader,
  prefix: string,
  contexts: readonly SearchContext[],
  scope: SearchScope,
): Steps<Found<string>> {
  const matches: Record<string, readonly string[] | null> = {};
  const truncations: Record<string, boolean> = {};
  for (const { name, ids } of contexts) {
    const { items, isTruncated } = yield* firstOf(ids(reader, prefix, scope), LIMIT);
    matches[name] = items.length === 0 ? null : items;
    truncations[name] = isTruncated;
  }
  return { matches, truncations };
}
