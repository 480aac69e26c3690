import type { StateReader } from '@steppe/state';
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
export function prefixSearch(
  reader: StateReader,
  prefix: string,
  contexts: readonly SearchContext[],
  scope: SearchScope,
): Found<string> {
  const found = contexts.map(({ name, ids }) => [name, firstOf(ids(reader, prefix, scope), LIMIT)] as const);
  return {
    matches: Object.fromEntries(found.map(([name, { items }]) => [name, items.length === 0 ? null : items])),
    truncations: Object.fromEntries(found.map(([name, { isTruncated }]) => [name, isTruncated])),
  };
}

/** The first items, and whether there are more. */
export function firstOf<T>(
  all: Iterable<T>,
  limit: number,
): { readonly items: readonly T[]; readonly isTruncated: boolean } {
  const items: T[] = [];
  for (const item of all) {
    if (items.length === limit) return { items, isTruncated: true };
    items.push(item);
  }
  return { items, isTruncated: false };
}
