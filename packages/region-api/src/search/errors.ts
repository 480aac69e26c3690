import { errorFactory, type ErrorTable } from '@steppe/http';
import { goQuote } from '@steppe/values';

export const SEARCH_ERRORS = {
  SEARCH_CONTEXT_UNKNOWN: { status: 400 },
  SEARCH_FUZZY_DISABLED: { status: 400, text: 'fuzzy search is not enabled' },
  SEARCH_TERM_SHORT: {
    status: 400,
    text: (least: number, term: string) =>
      `fuzzy search query must be at least ${least} characters, got ${term.length}: ${goQuote(term)}`,
  },
} as const satisfies ErrorTable;

export const searchError = errorFactory(SEARCH_ERRORS);
