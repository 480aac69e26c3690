import type { ApiRequest } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { FLAG, TEXT } from '@steppe/http/schema';
import { filterInSteps, type Steps } from '@steppe/runtime/internal';
import type { Page } from './listing.js';

/** Nomad ignores `per_page` in the lists of one job or node, so callers must ask for their pages with a flag. */
export const OPTIONAL_PAGES = {
  paged: { ...FLAG, description: 'Whether to list the newest first, and to apply `per_page` and `next_token`.' },
  per_page: { type: 'integer', minimum: 0 },
  next_token: TEXT,
};

export const isPaged = ({ query }: ApiRequest): boolean => flagParameter(query, 'paged');

/**
 * Selects the page that a request asks for. A token is a position, so it stays valid when its row moves or is deleted.
 * @param all - ordered by creation, and then by ID
 * @param comesLast - selects the rows that follow all others
 */
export function* optionalPage<Row extends { readonly id: string; readonly createIndex: number }>(
  request: ApiRequest,
  all: Steps<Page<Row>>,
  comesLast: (row: Row) => boolean = () => false,
): Steps<Page<Row>> {
  if (!isPaged(request)) return yield* all;
  const { perPage, nextToken } = request.common;
  const tokenOf = (row: Row): string =>
    `${comesLast(row) ? 0 : 1}.${String(row.createIndex).padStart(16, '0')}.${row.id}`;
  const left = yield* filterInSteps((yield* all).rows, (row) => nextToken === '' || tokenOf(row) <= nextToken);
  const rows = [...left.filter(comesLast), ...left.filter((row) => !comesLast(row))].toReversed();
  const next = perPage > 0 ? rows[perPage] : undefined;
  return next === undefined ? { rows } : { rows: rows.slice(0, perPage), nextToken: tokenOf(next) };
}
