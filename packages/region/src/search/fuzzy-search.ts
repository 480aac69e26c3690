import type { Steps } from '@steppe/runtime/internal';
import type { StateReader } from '@steppe/state';
import type { Found } from './prefix-search.js';
import { firstOf, Scan } from './scan.js';
import type { NamedMatch, SearchContext } from './search-context.js';
import type { SearchScope } from './search-scope.js';

export interface FuzzySearchOptions {
  /** `server.search.limit_query`: maximum number of matching objects of one kind. */
  readonly limitQuery: number;
  /** `server.search.limit_results`: maximum number of matches of one kind in a reply. */
  readonly limitResults: number;
}

/** A name with its location, from the outermost object to the innermost. */
export interface FuzzyMatch {
  readonly id: string;
  readonly scope: readonly string[];
}

/** Finds names that contain a substring, ignoring case. For kinds without names, finds ids that begin with it. */
export function* fuzzySearchSteps(
  reader: StateReader,
  text: string,
  contexts: readonly SearchContext[],
  scope: SearchScope,
  { limitQuery, limitResults }: FuzzySearchOptions,
): Steps<Found<FuzzyMatch>> {
  const matches: Record<string, readonly FuzzyMatch[]> = {};
  const truncations: Record<string, boolean> = {};
  for (const { name, ids, names: namesOf } of contexts) {
    if (namesOf === undefined) {
      const { items, isTruncated } = yield* firstOf(ids(reader, text, scope), Math.min(limitQuery, limitResults));
      matches[name] = items.map((id) => ({ id, scope: [] }));
      truncations[name] = isTruncated;
      continue;
    }
    const { items, isTruncated } = yield* firstOf(matching(namesOf(reader, scope), text.toLowerCase()), limitQuery);
    for (const [kind, all] of byKind(items.flat())) {
      matches[kind] = all
        .toSorted(nearest(text.toLowerCase()))
        .slice(0, limitResults)
        .map(({ id, scope: where }) => ({ id, scope: where }));
      truncations[kind] = isTruncated || all.length > limitResults;
    }
  }
  return { matches, truncations };
}

/** The matching names of each object; objects without a match are left out. */
const matching = (objects: Iterable<readonly NamedMatch[]>, text: string): Iterable<readonly NamedMatch[]> =>
  Scan.of(objects, (candidates) => {
    const found = candidates.filter(({ id }) => id.toLowerCase().includes(text));
    return found.length > 0 ? found : undefined;
  });

function byKind(all: readonly NamedMatch[]): ReadonlyMap<string, readonly NamedMatch[]> {
  return new Map(
    [...new Set(all.map(({ kind }) => kind))].map((kind) => [kind, all.filter((each) => each.kind === kind)]),
  );
}

/** Sorts by position of the match, then outer objects before inner ones, then by name. */
const nearest =
  (text: string) =>
  (a: NamedMatch, b: NamedMatch): number =>
    a.id.toLowerCase().indexOf(text) - b.id.toLowerCase().indexOf(text) ||
    a.scope.length - b.scope.length ||
    (a.id < b.id ? -1 : a.id > b.id ? 1 : 0);
