import { goQuote } from '@steppe/values';

export const SEARCH_ERROR_TEXTS = {
  SEARCH_CONTEXT_UNKNOWN: (known: readonly string[], name: string) =>
    `context must be one of [${known.join(' ')}] or "all" for all contexts; got ${goQuote(name)}`,
} as const;
