import { useSearch } from 'wouter-preact/use-browser-location';
import { navigateSafely } from './leave-guard.js';

/** Changes parts of the query; an empty string removes one. */
type Change = (parts: Readonly<Record<string, string>>, options?: { readonly replace: boolean }) => void;

/** The query of the address, which makes a view a link. The router's own hook would decode it twice. */
export function useQuery(): readonly [Readonly<Partial<Record<string, string>>>, Change] {
  const query = Object.fromEntries(new URLSearchParams(useSearch()));
  const change: Change = (parts, options) => {
    // Another part of the page may have changed it since.
    const now = Object.fromEntries(new URLSearchParams(location.search));
    const next = Object.entries({ ...now, ...parts }).filter(([, text]) => text !== '');
    navigateSafely(
      `${location.pathname}${next.length === 0 ? '' : `?${new URLSearchParams(next).toString()}`}`,
      options,
    );
  };
  return [query, change];
}
