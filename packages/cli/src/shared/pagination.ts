import type { Page } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import type { FlagTable, FlagValues } from '@steppe/values';

/** Flags of commands that list objects page by page. */
export const PAGE_FLAGS = {
  filter: { kind: 'string', usage: 'list only objects that match this expression' },
  'per-page': { kind: 'int', usage: 'number of objects per page; by default all' },
  'page-token': { kind: 'string', usage: 'token of the page to show' },
} as const satisfies FlagTable;

interface PageQuery {
  readonly filter: string | undefined;
  readonly per_page: number | undefined;
  readonly next_token: string | undefined;
}

/** The page that the flags select, as parameters of the API. */
export function pageOf(flags: FlagValues<typeof PAGE_FLAGS>): PageQuery {
  return { filter: flags.filter, per_page: flags['per-page'], next_token: flags['page-token'] };
}

/** A hint on how to get the next page; empty on the last one. @param what - such as `jobs` */
export const nextPage = ({ nextToken }: Pick<Page, 'nextToken'>, what: string): string =>
  nextToken === undefined
    ? ''
    : `\n\nMore ${what} are available. Show the next page with -page-token=${shellWord(nextToken)}`;
