import { UnexpectedResponse, type FuzzyMatch } from '@steppe/api';
import { client } from '../../data/client.js';
import type { Item } from './item.js';

export interface Query {
  readonly text: string;
  /** Aborts when the text changes. */
  readonly signal: AbortSignal;
  /** Reads a list that the API cannot filter, once while the palette is open. */
  readonly once: <T>(name: string, read: (signal: AbortSignal) => Promise<T>) => Promise<T>;
}

/** Finds the items of a kind. It may return some that do not match. */
export type Source = (query: Query) => Promise<readonly Item[]>;

/** One more than a group shows, which tells that there are more. */
export const PAGE = { per_page: 13 } as const;
export const EVERYWHERE = { namespace: '*' } as const;

export const hasStatus = (error: unknown, ...statuses: readonly number[]): boolean =>
  error instanceof UnexpectedResponse && statuses.includes(error.status);

/** Fuzzy search. @returns `undefined` if it is disabled, needs a longer text, or does not know the context */
export async function fuzzy(
  Context: string,
  { text, signal }: Query,
): Promise<{ readonly of: (kind: string) => readonly FuzzyMatch[]; readonly isTruncated: boolean } | undefined> {
  try {
    const { Matches, Truncations } = await client.put(
      '/v1/search/fuzzy',
      EVERYWHERE,
      { Text: text, Context },
      { signal },
    );
    return { of: (kind) => Matches[kind] ?? [], isTruncated: Object.values(Truncations).includes(true) };
  } catch (error) {
    if (hasStatus(error, 400)) return undefined;
    throw error;
  }
}
